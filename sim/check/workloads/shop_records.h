// What clients know of a shop (sim/history/orders.h) by what they were told and have seen: each
// order, delivery and payment is there once, from the moment on at which anybody knows of it.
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
  // The history must outlive it.
  explicit Records(const History& history) : requests_(history) {}

  // What an operation that has ended was told, and what it has seen. They are shown in the order in
  // which they have ended.
  std::optional<Contradiction> add(const Entry& entry);
  std::optional<Contradiction> add(const Look& look);

 private:
  using Found = std::optional<Contradiction>;

  // Somebody knows what has that key, or reference.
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
  Knowledge orders_;       // their references, by key
  Knowledge places_;       // their keys, by reference
  Knowledge carriers_;     // by the key of what they have delivered
  Knowledge payers_;       // by the reference of what they have paid
  Knowledge handed_over_;  // by carriers who say so, by key
};

}  // namespace seedbed::shop
