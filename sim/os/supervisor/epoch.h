// What a program sees at the start of the world: a machine that has been up for a while, on
// 1 January 2024.
#pragma once

#include <chrono>

#include "sim/core/time.h"

namespace seedbed::guest {

inline constexpr Duration kUptimeAtStart = std::chrono::seconds(1'000'000);
inline constexpr Duration kWallTimeAtStart = std::chrono::seconds(1'704'067'200);

}  // namespace seedbed::guest
