// SetupPhase: the time at the start of a run in which programs are set up. Clients wait for its
// end, and so do faults without faults.during_setup. The simulation and the nodes share one
// instance through Setup::views.
//
// The times of faults, turns and branches count from the origin. That is the start of the run, or
// with faults.after_setup the first multiple of kOriginStep after the set-up.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/core/event.h"
#include "sim/core/scheduler.h"
#include "sim/core/wait.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

inline constexpr Duration kOriginStep = std::chrono::milliseconds(10);
// A `choice` event at the end of the set-up, only with faults.after_setup. Its value is the origin
// in nanoseconds.
inline constexpr std::string_view kOriginEvent = "faults.origin";

// The origin that `event` announces, if it does.
inline std::optional<Duration> origin_in(const TraceEvent& event) {
  if (event.kind != EventKind::kChoice || event.name != kOriginEvent) return std::nullopt;
  return Duration(static_cast<int64_t>(event.value));
}

// True if the nodes of `role` have files or commands that come before their first start.
inline bool has_own_setup(const run::Role& role) {
  return !role.file().empty() || !role.setup().empty();
}

// True if the scenario has anything to set up or to wait for. Its protocol must then call end().
inline bool has_setup_phase(const run::Scenario& data) {
  return !data.setup().empty() || !data.test_template().empty() ||
         std::any_of(data.role().begin(), data.role().end(), [](const run::Role& role) {
           return has_own_setup(role) || !role.ready().empty() || role.ends_setup();
         });
}

inline bool counts_from_setup(const run::Scenario& data) {
  return data.faults().after_setup() && !data.faults().during_setup() && has_setup_phase(data);
}

class SetupPhase {
 public:
  explicit SetupPhase(Scheduler* scheduler) : scheduler_(*scheduler), ended_(*scheduler) {}

  // Call it before the run, if counts_from_setup().
  void move_origin() { moves_origin_ = true; }

  // Gives `node` that much time beyond limits.setup_ms. The times of all nodes add up, since one
  // node may wait for another.
  void grant(NodeId node, Duration time) {
    granted_ += time - std::exchange(granted_by_node_[node], time);
  }
  Duration granted() const { return granted_; }

  bool is_over() const { return length_.has_value(); }
  // Both are zero until the phase is over.
  Duration length() const { return length_.value_or(Duration::zero()); }
  Duration origin() const { return origin_; }

  // Blocks until end() has been called, or until `timeout` has passed.
  void await_end(Duration timeout = kForever) {
    if (!is_over()) ended_.wait_for(timeout);
  }
  void end() {
    length_ = scheduler_.now() - kStart;
    if (moves_origin_) {
      origin_ = (*length_ / kOriginStep + 1) * kOriginStep;
      scheduler_.stream().emit({.kind = EventKind::kChoice,
                                .value = static_cast<uint64_t>(origin_.count()),
                                .name = kOriginEvent});
    }
    ended_.notify_all();
  }

 private:
  Scheduler& scheduler_;
  Signal ended_;
  bool moves_origin_ = false;
  std::optional<Duration> length_;
  Duration origin_{};
  std::map<NodeId, Duration> granted_by_node_;
  Duration granted_{};
};

}  // namespace seedbed
