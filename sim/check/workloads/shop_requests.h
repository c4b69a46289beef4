// Matches the rows of a shop (sim/history/orders.h) to client requests. Even a weakly isolated
// store must show only the effects of requests that were made and did not fail.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/workloads/shop_conditions.h"
#include "sim/history/history.h"

namespace seedbed::shop {

// A violation, and the other operations involved in it.
struct Contradiction {
  std::string text;
  std::vector<const Entry*> others;
};

// Whether `entry` was not refused and did not fail.
bool may_have_happened(const Entry& entry);

class Requests {
 public:
  // `history` must outlive this object.
  explicit Requests(const History& history);

  // The order or payment request with `reference`, or nullptr.
  const Operation* find(std::string_view reference) const;

  // Finds an order, delivery or payment in `look` that no request explains; nullopt if none.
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
