// Defects of the judge of isolation itself, for the tests that prove that they would be noticed.
#pragma once

#include <optional>

#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/order_graph.h"

namespace seedbed {

// Mistakes that such a judge could make; only tests switch one on.
struct IsolationDefect {
  std::optional<AnomalyKind> blind_to;  // a read that is wrong by itself
  std::optional<EdgeKind> forgets;      // why one transaction came before another
  // A level is taken for one of another strength.
  std::optional<IsolationLevel> level;
  Strength taken_for{};
};

}  // namespace seedbed
