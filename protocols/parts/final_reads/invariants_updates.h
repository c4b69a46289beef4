// MissingUpdates: the work of replicas that gossip (sim/check/replicas/work_meter.h). It keeps a
// run going until they have converged, and so comes before the final reads.
//
//   class MissingDots final : public final_reads::MissingUpdates { ... };
//   setup.views->get<MissingDots>(...);      // where a check of the final state is made
//
// The meter is no check. A run that only clients' checks judge has it too, and waits as long.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/check/replicas/work_meter.h"

namespace seedbed::final_reads {

class MissingUpdates : public WorkMeter, public EventSink {
 public:
  // Lists itself among the meters of `views`. `replicas` must not be empty.
  MissingUpdates(SharedViews& views, const std::vector<NodeId>& replicas, Duration gossip_interval)
      : gossip_interval_(gossip_interval),
        peers_(std::ssize(replicas) - 1),
        replicas_(number(std::ranges::max(replicas)) + 1) {
    views.get<WorkMeters>()->all.push_back({.check = "Converged", .meter = this, .sink = this});
  }

  EventKinds interests() const final {
    return EventKinds(EventKind::kProbe, EventKind::kStart, EventKind::kCrash, EventKind::kHeal,
                      EventKind::kOutside);
  }

  void on_event(const TraceEvent& event) final {
    if (event.kind == EventKind::kHeal) is_healed_ = true;
    if (number(event.node) >= replicas_.size()) return;
    Replica& replica = replicas_[number(event.node)];
    if (event.kind == EventKind::kProbe && follow_report(event)) {
      replica.is_serving = true;
      replica.has_reported = is_healed_;
    } else if (event.kind == EventKind::kStart || event.kind == EventKind::kCrash) {
      replica.is_serving = false;
    } else if (event.kind == EventKind::kOutside) {
      replica.is_outside = true;
    }
  }

  // Replicas are compared by their reports after healing, so a missing report is work as well.
  WorkLeft work_left() const final {
    std::vector<NodeId> judged;
    uint64_t unreported = 0;
    for (uint32_t id = 0; id < replicas_.size(); ++id) {
      if (!replicas_[id].is_serving || replicas_[id].is_outside) continue;
      judged.push_back(NodeId{id});
      if (!replicas_[id].has_reported) ++unreported;
    }
    return {.unit = "missing updates", .amount = count_missing(judged) + unreported};
  }

  // A replica gossips with one random peer in each round. The probability that it never picks a
  // given peer during this time is below one in a million.
  Duration longest_pause() const final {
    constexpr int64_t kRoundsPerPeer = 16;
    return kRoundsPerPeer * peers_ * gossip_interval_;
  }

 private:
  struct Replica {
    bool is_serving = false;    // it is up, and has reported since it started
    bool has_reported = false;  // since healing
    bool is_outside = false;    // it is not healed
  };

  // Returns true if the probe is a replica's report of its state.
  virtual bool follow_report(const TraceEvent& probe) = 0;
  // The updates that one of these replicas has and another lacks, once for each that lacks it.
  virtual uint64_t count_missing(const std::vector<NodeId>& replicas) const = 0;

  Duration gossip_interval_;
  int64_t peers_;
  bool is_healed_ = false;
  std::vector<Replica> replicas_;  // by the number of the node
};

}  // namespace seedbed::final_reads
