// Bugs planted in the isolation checker itself, to show that its tests would detect them.
#pragma once

#include <optional>

#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/order_graph.h"

namespace seedbed {

// Only tests enable a defect.
struct IsolationDefect {
  std::optional<AnomalyKind> blind_to;  // a read anomaly to ignore
  std::optional<EdgeKind> forgets;      // a kind of dependency to drop
  // Checks `level` as if it had the strength `taken_for`.
  std::optional<IsolationLevel> level;
  Strength taken_for{};
};

}  // namespace seedbed
