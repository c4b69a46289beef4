// ConfigurationsSeen: the cluster's membership over time, derived from a run's events. Each server
// reports its own active configuration; the content of an entry is the same on all servers.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "protocols/raft/core/configuration.h"
#include "protocols/raft/core/types.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {

namespace wire {
class ConfigurationChanged;
}

// True if the servers that satisfy `yes` are a majority of the voters and, in
// joint consensus, of the outgoing voters too. This is independent of the
// servers' quorum code, which may be wrong.
bool is_quorum_of(const Configuration& configuration, const std::function<bool(NodeId)>& yes);

class ConfigurationsSeen {
 public:
  explicit ConfigurationsSeen(const std::vector<NodeId>& founders)
      : founders_{.voters = founders} {}

  // Accepts any event. Needs crashes and the probe ConfigurationChanged, and
  // also the probe Applied to determine what is committed.
  void follow(const TraceEvent& event);

  // True if `server` is up and has reported its configuration, which it does first.
  bool knows(NodeId server) const { return in_force_.contains(server); }
  // The active configuration of `server`; the initial one if it has reported none.
  const Configuration& in_force(NodeId server) const;
  // True if the servers that satisfy `yes` are a quorum of any configuration that `server` has used
  // from `since` on. A leader may have counted responses under an earlier configuration.
  bool had_quorum(NodeId server, Time since, const std::function<bool(NodeId)>& yes) const;
  // The latest configuration among the committed and applied entries through `index`.
  const Configuration& committed(LogIndex index) const;
  const Configuration& latest_committed() const { return committed(~LogIndex{0}); }
  // The latest committed configuration, and the active ones that may replace it.
  std::vector<const Configuration*> candidates() const;

 private:
  struct Past {
    Configuration configuration;
    Time until{};  // when it was replaced
  };

  [[gnu::cold]] void put_in_force(const TraceEvent& event,
                                  const wire::ConfigurationChanged& change);
  [[gnu::noinline]] void commit(EntryId entry);

  LogIndex last_entry_ = 0;  // the highest index in entries_
  Configuration founders_;
  std::map<NodeId, std::vector<Past>> past_;  // of each server, in order
  std::map<NodeId, EntryId> in_force_;
  HashMap<std::pair<LogIndex, Term>, Configuration> entries_;  // by entry id
  std::map<LogIndex, Term> committed_;                         // the committed ones among entries_
};

}  // namespace seedbed::raft
