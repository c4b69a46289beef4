// LateLooks: after the faults, a system may need minutes to deliver a job or to reconnect. So a
// check of eventual state that fails is made again, after growing waits, until the run's patience
// is used up. The nodes and the checks of a run share one instance through Setup::views.
//
//   while (is_missing() && looks->may_look_again(healing)) sleep(looks->pause_after(healing));
//
// See docs/reference/late.md.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "sim/core/scheduler.h"
#include "sim/run/protocol.h"
#include "sim/run/roles/run_hold.h"

namespace seedbed::programs {

// `choice` events of a client: it will repeat its final turns, and it begins such a turn.
inline constexpr std::string_view kLookAgainEvent = "workload.look_again";
inline constexpr std::string_view kLateTurnEvent = "workload.late_turn";
// Has a detail for whatever was looked at again.
inline constexpr char kLateLookProbe[] = "servers.looked_again";

class LateLooks {
 public:
  explicit LateLooks(const Setup& setup);

  // Zero if the first look is binding.
  Duration patience() const { return patience_; }
  // The end of the message about state that never arrived; empty without patience.
  std::string mention_of_patience() const;

  // Lets the run last for the looks. Nodes need this call before the two below.
  void extend_run(const Scheduler& scheduler);
  // `healing` is the time at which the faults have ended.
  bool may_look_again(Time healing) const;
  // The last pause ends with the patience.
  Duration pause_after(Time healing, Duration at_least = std::chrono::seconds(1)) const;
  // The same for looks that start a program. Ten minutes take about five.
  Duration long_pause_after(Time healing) const;

  // Set by the check of the history. True if the latest final turns of `client` lack an item that
  // may still arrive, and have only read.
  std::function<bool(NodeId client)> awaits_items = [](NodeId) { return false; };
  // Likewise. True if the history has a violation that no later operation can mend.
  std::function<bool()> has_wrong_history = [] { return false; };

 private:
  const Setup& setup_;
  Duration patience_;
  const Scheduler* scheduler_ = nullptr;
  std::shared_ptr<RunHold> hold_;
};

}  // namespace seedbed::programs
