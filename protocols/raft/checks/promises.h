// Promises: the voters' promises on which leases rely (§6.4.1). A server that acknowledges a
// heartbeat round votes for no other server for a while, measured in true time from the round's
// arrival.
//
//   promises.follow(event);                          // sends and receives, in on_event()
//   if (const auto* one = promises.to(leader, voter); one && one->term == term) ...
//
// The checks share one instance (sim/check/shared_views.h).
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "sim/check/checker.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {

struct VotersPromise {
  uint64_t term = 0;  // of the leader
  Time since{};
  NodeId voter{};
  NodeId leader{};
  // The answer to the leader.
  EventIndex answer{};
  Time answered{};

  Fact fact() const;
};

class Promises {
 public:
  static EventKinds interests() { return EventKinds(EventKind::kSend, EventKind::kReceive); }
  static bool needs(Topic topic);
  // Accepts any event. Ignores events already processed.
  void follow(const TraceEvent& event) {
    if (event.index <= seen_ && event.index != kNoEvent) return;
    seen_ = event.index;
    if (event.kind == EventKind::kReceive) {
      hear(event);
    } else if (event.kind == EventKind::kSend) {
      answer(event);
    }
  }

  // The last promise of `voter` to `leader`; null if there is none.
  const VotersPromise* to(NodeId leader, NodeId voter) const;
  // The last promise of `voter` to any leader, even from before a crash.
  const VotersPromise* of(NodeId voter) const;

 private:
  // The heartbeat rounds that one voter has received from one leader.
  struct Heard {
    uint64_t term = 0;
    std::vector<Time> rounds;  // first arrival of each round of the term; Time() if none yet
    VotersPromise promise;
  };

  void hear(const TraceEvent& event);
  void answer(const TraceEvent& event);

  HashMap<std::pair<NodeId, NodeId>, Heard> heard_;  // by voter and leader
  HashMap<NodeId, VotersPromise> last_;              // by voter
  EventIndex seen_ = kNoEvent;
};

}  // namespace seedbed::raft
