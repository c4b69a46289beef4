// Orders in a shop, which several services carry out together (the workload "purchases").
//
//   order("k1", "a2", 3)            // a2 buys three pieces of k1
//   order_in_haste("k1", "a2", 3)   // and cancels unless the order is confirmed soon
//
// The response is kShipped, or the reason why the order was neither shipped nor charged.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "sim/history/operation.h"

namespace seedbed {

inline constexpr std::string_view kOrder = "order";
inline constexpr std::string_view kOrderInHaste = "order_in_haste";
inline constexpr std::string_view kShipped = "shipped";

inline Operation order(std::string item, std::string customer, int64_t pieces) {
  return {.function = std::string(kOrder),
          .key = std::move(item),
          .argument = std::move(customer),
          .amount = pieces};
}

inline Operation order_in_haste(std::string item, std::string customer, int64_t pieces) {
  Operation operation = order(std::move(item), std::move(customer), pieces);
  operation.function = std::string(kOrderInHaste);
  return operation;
}

}  // namespace seedbed
