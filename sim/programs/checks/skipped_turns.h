// SkippedTurns: counts the normal turns that clients took, and those that they were too busy for.
//
// A skipped turn leaves no event. It shows as a missing number, or after a client's last turn it is
// estimated from the length of that turn.
#pragma once

#include <algorithm>
#include <map>

#include "sim/programs/channels/turns.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/workload/sites.h"

namespace seedbed::programs {

class SkippedTurns {
 public:
  struct Client {
    uint64_t taken = 0;
    uint64_t skipped_earlier = 0;    // between the turns that it took
    uint64_t skipped_in_latest = 0;  // during its latest turn
    uint64_t latest = 0;             // the number of that turn
    Time latest_began{};
  };

  explicit SkippedTurns(const run::Scenario& data) : faults_end_(kStart + faults_end(data)) {
    const run::Range gap = gap_between_turns(data);
    mean_gap_ = Duration(std::chrono::milliseconds(gap.min() + gap.max())) / 2;
  }

  void on_choice(const TraceEvent& event) {
    faults_end_ += origin_in(event).value_or(Duration::zero());
    if (mean_gap_ == Duration::zero()) return;
    if (event.name == sites::kTurnEvent && event.time < faults_end_) {
      Client& client = clients_[event.node];
      if (client.taken++ > 0 && event.id > client.latest)
        client.skipped_earlier += event.id - client.latest - 1;
      client.latest = event.id;
      client.latest_began = event.time;
      client.skipped_in_latest = 0;
    } else if (event.name == kTurnEndEvent && clients_[event.node].latest == event.id) {
      Client& client = clients_[event.node];
      const Duration busy = std::min(event.time, faults_end_) - client.latest_began;
      client.skipped_in_latest = static_cast<uint64_t>(busy / mean_gap_);
    }
  }

  const std::map<NodeId, Client>& clients() const { return clients_; }

 private:
  Time faults_end_;
  Duration mean_gap_{};
  std::map<NodeId, Client> clients_;
};

}  // namespace seedbed::programs
