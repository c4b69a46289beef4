// DueEntries: what the servers had the time to apply before a run ended, and what each has applied.
//
//   DueEntries entries(grace);
//   entries.follow(event);                            // of interests()
//   if (entries.expects(server) &&                    // at the end
//       entries.applied_by(server).index < entries.due()) ...
//
// When a run ends, one server may just have applied an entry that the others are about to receive,
// because a delayed command can arrive at any time. So an entry is due on all servers only if some
// server applied it before the last client finished (the scenario sets how long the run continues
// from there), or at least `grace` before the end.
//
// Every healed server must apply the due entries. A server that stays silent,
// or keeps stopping itself, has failed to converge.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "protocols/raft/core/types.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {

class DueEntries {
 public:
  struct Applied {
    LogIndex index = 0;  // 0: nothing since it was started
    uint64_t state_hash = 0;
    Time time{};  // when it applied the entry, or started
    EventIndex event{};
  };

  // `settle`: how long the run continues after its workload. Servers that use the cluster as a
  // component keep sending requests in that time, and do not count as the last client.
  explicit DueEntries(Duration grace, Duration settle = {}) : grace_(grace), settle_(settle) {}

  static EventKinds interests() {
    return EventKinds(EventKind::kProbe, EventKind::kStart, EventKind::kCrash, EventKind::kPause,
                      EventKind::kResume, EventKind::kHeal, EventKind::kOutside, EventKind::kReturn,
                      EventKind::kEnd);
  }
  void follow(const TraceEvent& event);

  // The last entry that all servers had time to apply; 0 if none. Call it after the run ends.
  LogIndex due() const;
  // The last entry that any server has applied; 0: there is none.
  LogIndex latest() const { return first_.empty() ? 0 : first_.back().second; }
  // False if `server` is permanently down, excluded from healing, paused, or was never started.
  bool expects(NodeId server) const;
  // The event and the time at which the run ended.
  EventIndex end() const { return end_event_; }
  Time ended_at() const { return end_; }
  // The last entry that `server` applied in its current incarnation.
  const Applied& applied_by(NodeId server) const;

 private:
  void note(const TraceEvent& event, LogIndex index, uint64_t state_hash);

  Duration grace_;
  Duration settle_;
  HashMap<NodeId, Applied> applied_;
  std::set<NodeId> down_;
  std::set<NodeId> lost_;     // down when the faults ended, or paused
  std::set<NodeId> outside_;  // excluded from healing; they may restart repeatedly
  std::vector<std::pair<Time, LogIndex>> first_;  // each advance of the highest applied index
  Time last_return_{};
  Time end_{};
  EventIndex end_event_{};
  Applied nothing_;
};

}  // namespace seedbed::raft
