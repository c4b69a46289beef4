// Timestamp: a time of day, and a counter that orders events within one nanosecond. It can be the
// reading of a hybrid logical clock (Kulkarni et al., "Logical Physical Clocks", 2014).
//
//   const Timestamp now = Timestamp::at(env.wall_now());
//   const Timestamp later = std::max(now, highest.next());
#pragma once

#include <compare>
#include <cstdint>
#include <limits>

#include "sim/world/wall_time.h"

namespace seedbed::mvcc {

struct Timestamp {
  // `wall` counts from long before the run, so that Timestamp() is below every clock's reading.
  static constexpr Duration kRunStart = 1'000'000'000s;

  int64_t wall = 0;  // nanoseconds
  uint32_t logical = 0;

  static constexpr Timestamp at(WallTime time) { return {.wall = nanoseconds(time + kRunStart)}; }
  static constexpr Timestamp max() { return {.wall = std::numeric_limits<int64_t>::max()}; }

  constexpr WallTime time() const { return WallTime(Duration(wall) - kRunStart); }
  // The neighbours: no timestamp lies between them and this one.
  constexpr Timestamp next() const {
    return logical == kLastLogical ? Timestamp{wall + 1, 0} : Timestamp{wall, logical + 1};
  }
  constexpr Timestamp previous() const {
    return logical == 0 ? Timestamp{wall - 1, kLastLogical} : Timestamp{wall, logical - 1};
  }

  constexpr Timestamp operator+(Duration span) const { return {wall + span.count(), logical}; }
  constexpr Timestamp operator-(Duration span) const { return {wall - span.count(), logical}; }
  auto operator<=>(const Timestamp&) const = default;

  static constexpr uint32_t kLastLogical = std::numeric_limits<uint32_t>::max();
};

}  // namespace seedbed::mvcc
