// ClockBounds: how long a timer of a server can take in true time, given the drift of the clocks
// and the pauses so far. Checks of timeouts use it to tell a late timer from a slow clock.
//
//   clocks.follow(event);
//   if (clocks.has_expired(node, started, deadline, now)) ...       // the timer must have fired
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>

#include "sim/core/event.h"
#include "sim/core/hash_map.h"
#include "sim/core/ids.h"
#include "sim/core/time.h"

namespace seedbed::saga {

class ClockBounds {
 public:
  // `drift_ppm`: the greatest rate error of a clock at the start of the run.
  explicit ClockBounds(int64_t drift_ppm) : drift_ppm_(drift_ppm) {}

  // `kinds`, and the kinds that follow() must see.
  static EventKinds with_interests(EventKinds kinds) {
    return kinds.with(EventKind::kClock).with(EventKind::kResume);
  }

  void follow(const TraceEvent& event) {
    if (event.kind == EventKind::kResume) resumed_[event.node] = event.time;
    if (event.kind != EventKind::kClock) return;
    drift_ppm_ = std::max(drift_ppm_, std::abs(static_cast<int64_t>(event.value)) / 1000 + 1);
  }

  // True if a timer of `length` that `node` set at `started`, or earlier, has surely fired at
  // `now`.
  bool has_expired(NodeId node, Time started, Duration length, Time now) const {
    if (const auto* resumed = resumed_.find(node)) started = std::max(started, resumed->second);
    return drift_ppm_ < kMillion &&
           now > started + at_rate(length, kMillion - drift_ppm_) + kMargin;
  }

  // The least true time that a timer of `length` takes.
  Duration shortest(Duration length) const {
    return at_rate(length, kMillion + drift_ppm_) - kMargin;
  }

 private:
  static constexpr int64_t kMillion = 1'000'000;
  static constexpr Duration kMargin = 2ms;  // for rounding

  static Duration at_rate(Duration length, int64_t rate_ppm) {
    return std::chrono::milliseconds(length / 1us * 1000 / rate_ppm);
  }

  int64_t drift_ppm_;              // the greatest so far, of any clock
  HashMap<NodeId, Time> resumed_;  // the end of each node's last pause
};

}  // namespace seedbed::saga
