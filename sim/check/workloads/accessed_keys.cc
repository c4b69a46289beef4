#include "sim/check/workloads/accessed_keys.h"

#include <algorithm>
#include <utility>

#include "sim/history/books.h"
#include "sim/history/customers.h"
#include "sim/history/orders.h"

namespace seedbed {

std::vector<std::string> keys_accessed(const History& history, const Entry& entry) {
  const Operation& what = entry.operation;
  std::vector<std::string> keys = what.accounts;
  // The empty key is a key like any other, for an operation that names no other.
  if (!what.key.empty() || (keys.empty() && !entry.is_transaction())) keys.push_back(what.key);
  const bool names_second_key = what.function == kTransfer || what.function == kPay ||
                                what.function == kRefer || what.function == kClaim;
  if (names_second_key) keys.push_back(what.argument);
  if (what.function == kPay) keys.emplace_back(kFees);
  if (what.function == kPayInterest) keys.emplace_back(kInterest);
  for (std::string& key : shop::touched_by(what)) keys.push_back(std::move(key));
  for (const Step& step : history.steps(entry)) keys.emplace_back(history.text(step.key));
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

}  // namespace seedbed
