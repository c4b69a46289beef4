// What clients have asked of a shop (sim/history/orders.h), found again by what stands there. Also
// a store that keeps nothing apart shows only what somebody has asked for, and has not failed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/workloads/shop_conditions.h"
#include "sim/history/history.h"

namespace seedbed::shop {

// What cannot be, and who else knows of it.
struct Contradiction {
  std::string text;
  std::vector<const Entry*> others;
};

// Whether it was neither refused, nor failed.
bool may_have_happened(const Entry& entry);

class Requests {
 public:
  // The history must outlive it.
  explicit Requests(const History& history);

  // The order or payment of that reference; nullptr: there is none.
  const Operation* find(std::string_view reference) const;

  // An order, delivery or payment in what was read that cannot be there; nothing: there is none.
  std::optional<Contradiction> not_asked_for(const Look& look) const;

 private:
  using Found = std::optional<Contradiction>;

  Found judge(const std::string& key, const Order& order, const Entry& seen) const;
  Found judge_delivery(const std::string& key, int64_t carrier, const Entry& seen) const;
  Found judge(const std::string& district, const Payment& payment, const Entry& seen) const;

  std::map<std::string_view, const Entry*> by_reference_;
  std::vector<const Entry*> deliveries_;
};

}  // namespace seedbed::shop
