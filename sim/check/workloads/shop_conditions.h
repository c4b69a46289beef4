// The invariants of a shop (sim/history/orders.h). To add a condition, add a function and a table
// row in shop_conditions.cc.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/history.h"
#include "sim/history/order_rows.h"

namespace seedbed::shop {

// The snapshot of rows that one operation read.
struct Look {
  const Entry* entry = nullptr;
  Rows rows;
  std::map<std::string, std::map<int64_t, Order>> orders;  // existing, by district and number
  std::map<std::string, std::vector<Payment>> payments;    // by district, where they were read

  bool is_complete() const { return entry->operation.function == kInspect; }
  bool has_read(const std::string& key) const { return rows.contains(key); }
  // Returns nullopt if `key` was not read or has no value.
  Value value(const std::string& key) const;
};

// Returns nullopt if the operation's response has no rows.
std::optional<Look> look_of(const Entry& entry);

// Describes the first violated condition; empty if all hold. For a partial snapshot, checks only
// the conditions that its rows can decide.
std::string broken_condition(const Look& look);

}  // namespace seedbed::shop
