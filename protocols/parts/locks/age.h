// Names of transactions, and who is older.
#pragma once

#include <compare>
#include <cstdint>
#include <tuple>

#include "sim/core/ids.h"

namespace seedbed::locks {

// The name of a transaction, for all time: its coordinator, which life of that, and a number. The
// coordinator's life is on its disk before it names anything in it.
struct TxnId {
  NodeId coordinator{};
  uint64_t incarnation = 0;
  uint64_t n = 0;

  auto fields() const { return std::tuple(coordinator, incarnation, n); }
  [[gnu::always_inline]] auto operator<=>(const TxnId&) const = default;
};

// The order in which transactions may wound each other: the earlier one is the older. By whose
// clock it was begun does not matter, as long as everybody agrees.
struct Age {
  int64_t begun = 0;
  TxnId id;

  auto operator<=>(const Age&) const = default;
};

}  // namespace seedbed::locks
