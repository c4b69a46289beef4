// What is true of a shop (sim/history/orders.h) at every moment, whatever clients ask. To add a
// condition: a function and a row in shop_conditions.cc.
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

// What an operation has read, all at one moment.
struct Look {
  const Entry* entry = nullptr;
  Rows rows;
  std::map<std::string, std::map<int64_t, Order>> orders;  // that are there, by district and number
  std::map<std::string, std::vector<Payment>> payments;    // by district, where they were read

  bool is_complete() const { return entry->operation.function == kInspect; }
  bool has_read(const std::string& key) const { return rows.contains(key); }
  // Nothing: it was not read, or there is nothing.
  Value value(const std::string& key) const;
};

// Nothing: the operation does not tell what it has read.
std::optional<Look> look_of(const Entry& entry);

// The first condition that does not hold, in words; empty: all do. Of a look that is not complete,
// those are judged that need no more.
std::string broken_condition(const Look& look);

}  // namespace seedbed::shop
