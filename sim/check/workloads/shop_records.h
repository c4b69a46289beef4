// Tracks the records of a shop (sim/history/orders.h) that clients have observed. From then on,
// each order, delivery and payment must appear exactly once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/check/workloads/shop_conditions.h"
#include "sim/check/workloads/shop_requests.h"
#include "sim/history/history.h"

namespace seedbed::shop {

class Records {
 public:
  // `history` must outlive this object.
  explicit Records(const History& history) : requests_(history) {}

  // Adds a completed operation's response, or the rows that it read. Call in order of completion.
  std::optional<Contradiction> add(const Entry& entry);
  std::optional<Contradiction> add(const Look& look);

 private:
  using Found = std::optional<Contradiction>;

  // An observed value, and the operation that observed it.
  struct Known {
    std::string what;
    const Entry* by = nullptr;
  };
  using Knowledge = std::map<std::string, Known, std::less<>>;

  Found add_order(const std::string& key, const std::string& reference, const Entry& by);
  Found add_delivery(const std::string& key, int64_t carrier, const Entry& by);
  Found add_payment(const Payment& payment, const Entry& by);
  Found orders_stay(const Look& look) const;
  Found payments_stay(const Look& look) const;
  Found add_orders(const Look& look);
  Found add_payments(const Look& look);

  Requests requests_;
  Knowledge orders_;       // order references, by order key
  Knowledge places_;       // order keys, by reference
  Knowledge carriers_;     // carriers, by order key
  Knowledge payers_;       // paying customers, by payment reference
  Knowledge handed_over_;  // acknowledged deliveries, by order key
};

}  // namespace seedbed::shop
