// The operations of the workload "orders": a shop with warehouses, whose transactions discover
// their read and write sets as they execute.
//
//   shop::new_order({.reference = "c7.1", .customer = "w1.d2.c3", .lines = {{"w1.i4", 5}}})
//   shop::pay({.reference = "c7.2", .customer = "w2.d1.Ash", .amount = 30}, "w1.d2")
//   shop::deliver("w1", 6)               // the oldest order of each district, by the sixth carrier
//   shop::order_status("w1.d2.Ash")      // what became of the customer's last order
//   shop::stock_level("w1.d2", 40)       // how many items of the latest orders run out
//   shop::rename("w1.d2.c3", "Birch")    // changes the customer's name
//   shop::inspect(shop::warehouses(2))   // reads every row
//
// Warehouse w1 has the districts w1.d1 and w1.d2, each with customers of its own, who may pay in
// others, and get items of other warehouses. order_rows.h describes the stored rows.
//
// The operations are a scaled-down TPC-C (Transaction Processing Performance Council: TPC Benchmark
// C, Standard Specification, revision 5.11). Two things are added: renaming customers, and a unique
// reference per request, by which checkers match stored rows to requests.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/operation.h"

namespace seedbed::shop {

inline constexpr std::string_view kNewOrder = "new_order";
inline constexpr std::string_view kPayment = "payment";
inline constexpr std::string_view kDeliver = "deliver";
inline constexpr std::string_view kOrderStatus = "order_status";
inline constexpr std::string_view kStockLevel = "stock_level";
inline constexpr std::string_view kRename = "rename";
inline constexpr std::string_view kInspect = "inspect";

// --- The shop ---

inline constexpr int64_t kDistricts = 2;  // per warehouse
inline constexpr int64_t kCustomers = 3;  // per district
inline constexpr int64_t kItems = 10;     // in the catalogue: i1, i2, ...

std::vector<std::string> warehouses(uint64_t count);
std::vector<std::string> districts_of(std::string_view warehouse);
std::vector<std::string> customers_of(std::string_view district);
std::vector<std::string> stock_of(std::string_view warehouse);
// An item that is not in the catalogue.
std::string missing_from(std::string_view warehouse);
// The names that customers have, and may take.
inline constexpr std::array<std::string_view, 3> kNames{"Ash", "Birch", "Cedar"};

// --- Requests ---

struct Line {
  std::string stock;  // "w1.i4": an item, and the warehouse that supplies it
  int64_t quantity = 0;

  bool operator==(const Line&) const = default;
};

struct Order {
  std::string reference;
  std::string customer;
  int64_t total = 0;    // computed, not part of the request
  int64_t carrier = 0;  // 0: it is not delivered
  std::vector<Line> lines;

  bool operator==(const Order&) const = default;
};

struct Payment {
  std::string reference;
  std::string customer;  // a key, or a name to look up: "w1.d2.Ash"
  int64_t amount = 0;

  bool operator==(const Payment&) const = default;
};

// The response is the order number. The order is refused, without effect, if an item is not in the
// catalogue.
Operation new_order(const Order& order);
// Pays in any district. The response is the paying customer, or absent if none has the name.
Operation pay(const Payment& payment, std::string district);
// The response lists the delivered orders, if any.
Operation deliver(std::string warehouse, int64_t carrier);
// The response has the rows read, as for inspect: the customer and their last order.
Operation order_status(std::string customer);
// The response counts the recently ordered items with stock below `fewer_than`, and has the rows
// read.
Operation stock_level(std::string district, int64_t fewer_than);
Operation rename(std::string customer, std::string name);
// `warehouses` must list every warehouse.
Operation inspect(std::vector<std::string> warehouses);

// Whether `what` is a shop operation, and whether it is read-only.
bool concerns(const Operation& what);
bool only_reads(const Operation& what);

// Decodes the arguments of new_order and pay. The order's total is filled in.
Order order_asked(const Operation& what);
Payment payment_asked(const Operation& what);

// Builds and recognises the refusal of an order for an item that is not in the catalogue.
Response refused_for(std::string stock);
bool is_refused(const Operation& question, const Response& answer);

// The initial rows that `what` may access: warehouses, districts, customers and stock.
std::vector<std::string> touched_by(const Operation& what);

// Formats shop operations and their ok responses for to_string and describe (operation.h).
std::string in_words(const Operation& what);
std::string in_words(const Operation& question, const Response& answer);

}  // namespace seedbed::shop
