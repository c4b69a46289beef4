// How late a message arrives, by the value of its choice at sites::kLate or sites::kLateDuplicate.
#pragma once

#include <cstdint>

#include "sim/core/time.h"

namespace seedbed {

// From 100 ms to 24 s, eight steps to each doubling: beyond any time-out, lease or restart.
inline constexpr uint64_t kStraySteps = 64;
inline Duration stray_for(uint64_t steps) {
  const auto step = static_cast<int64_t>(steps) - 1;
  return Duration(100ms) * (8 + step % 8) / 8 * (int64_t{1} << (step / 8));
}

}  // namespace seedbed
