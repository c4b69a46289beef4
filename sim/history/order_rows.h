// The rows of a shop (sim/history/orders.h): their keys and the format of their values.
//
//   w1              280                            the warehouse's total payments
//   w1.i4           95 5                           an item's stock level and quantity sold
//   w1.d2           18 130                         the district's next order and total payments
//   w1.d2.payments  c7.2 w2.d1.c1 30;c8.5 ...      each payment that was made there
//   w1.d2.c3        Ash -30                        name; what was delivered less what was paid
//   w1.d2.Ash       1 3                            the customers of that name: an index
//   w1.d2.c3.last   17                             the customer's last order: also an index
//   w1.d2.o17       c7.1 w1.d2.c3 57 0 w1.i4:5     an order, which no carrier has delivered
//   w1.d2.open17    w1.d2.c3                       exists until the order is delivered
//   w1.d2.oldest    15                             the first order that may be undelivered
//
// A key without a value represents the row's initial state.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/orders.h"

namespace seedbed::shop {

// --- Keys ---

// The row's parent: the district of a customer, the warehouse of a district or an item.
std::string_view home_of(std::string_view key);
std::string customer_key(std::string_view district, int64_t number);
// Returns 3 for "w1.d2.c3", and nullopt for "w1.d2.Ash".
std::optional<int64_t> number_of_customer(std::string_view key);
std::string payments_of(std::string_view district);
std::string oldest_of(std::string_view district);
std::string order_key(std::string_view district, int64_t number);
// Returns 17 for "w1.d2.o17", and nullopt if `key` is not an order.
std::optional<int64_t> number_of_order(std::string_view key);
std::string open_key(std::string_view district, int64_t number);
std::string last_order_of(std::string_view customer);
std::string index_key(std::string_view district, std::string_view name);

// --- Values ---

// The value of a key; nullopt if it has none.
using Value = std::optional<std::string>;

struct District {
  int64_t next = 1;
  int64_t taken = 0;
};

struct Customer {
  std::string name;
  int64_t balance = 0;
};

struct Stock {
  static constexpr int64_t kReserve = 10;  // below this level, kMore items are restocked
  static constexpr int64_t kMore = 91;

  // The stock level after selling `sold` items, in any order.
  static int64_t left_after(int64_t sold);
  void sell(int64_t quantity);

  int64_t left = 100;
  int64_t sold = 0;
};

std::string to_text(const Line& line);
std::string to_text(const std::vector<Line>& lines);
std::string to_text(const District& district);
std::string to_text(const Customer& customer);
std::string to_text(const Stock& stock);
std::string to_text(const Order& order);
std::string to_text(const std::vector<Payment>& payments);
std::string to_text(const std::vector<int64_t>& numbers);

// These parsers return nullopt for a malformed value. Some need `key` to derive the initial state.
std::optional<Line> line_from(std::string_view text);
std::optional<int64_t> number_in(const Value& value, int64_t at_first);
std::optional<District> district_in(const Value& value);
std::optional<Customer> customer_in(const Value& value, std::string_view key);
std::optional<Stock> stock_in(const Value& value);
std::optional<std::vector<Payment>> payments_in(const Value& value);
std::optional<std::vector<int64_t>> indexed_in(const Value& value, std::string_view key);
std::optional<Order> order_in(const Value& value);

// The item's unit price; nullopt if it is not in the catalogue.
std::optional<int64_t> price_of(std::string_view stock);

// --- Sets of rows ---

// Rows that were read, by key.
using Rows = std::map<std::string, Value, std::less<>>;

// Encodes rows for an operation's response.
std::string to_text(const Rows& rows);
// Decodes the rows of a response; nullopt if it is not an encoding of rows.
std::optional<Rows> rows_in(const Response& answer);

}  // namespace seedbed::shop
