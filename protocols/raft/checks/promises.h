// Promises: what voters have promised, as far as leases rest on it (§6.4.1). Who answers a round of
// heartbeats votes for nobody else for some time. It counts from when the round came, in true time.
//
//   promises.follow(event);                          // sends and receives, in on_event()
//   if (const auto* one = promises.to(leader, voter); one && one->term == term) ...
//
// Checks share one (sim/check/shared_views.h).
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
  // Takes in any event; the same one again changes nothing.
  void follow(const TraceEvent& event) {
    if (event.index <= seen_ && event.index != kNoEvent) return;
    seen_ = event.index;
    if (event.kind == EventKind::kReceive) {
      hear(event);
    } else if (event.kind == EventKind::kSend) {
      answer(event);
    }
  }

  // The last that the voter gave to that leader; null if it gave none.
  const VotersPromise* to(NodeId leader, NodeId voter) const;
  // The last that it gave to anybody, crashes or not.
  const VotersPromise* of(NodeId voter) const;

 private:
  // Of one leader, at one voter.
  struct Heard {
    uint64_t term = 0;
    std::vector<Time> rounds;  // when each of the term came first; the beginning of time: not yet
    VotersPromise promise;
  };

  void hear(const TraceEvent& event);
  void answer(const TraceEvent& event);

  HashMap<std::pair<NodeId, NodeId>, Heard> heard_;  // by voter and leader
  HashMap<NodeId, VotersPromise> last_;              // by voter
  EventIndex seen_ = kNoEvent;
};

}  // namespace seedbed::raft
