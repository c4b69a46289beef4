// ConfigurationsSeen: who belonged to the cluster when, as far as the events of a run tell. What is
// in force on a server only that server can say; what an entry holds is the same for all of them.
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

// Whether those who say yes are a majority of the voters and, in joint consensus, of the outgoing
// ones, too. Checks count for themselves: servers that count wrongly must not be judged by their
// own arithmetic.
bool is_quorum_of(const Configuration& configuration, const std::function<bool(NodeId)>& yes);

class ConfigurationsSeen {
 public:
  explicit ConfigurationsSeen(const std::vector<NodeId>& founders)
      : founders_{.voters = founders} {}

  // Takes in any event. Needs crashes and the probe ConfigurationChanged; to tell what is
  // committed, the probe Applied as well.
  void follow(const TraceEvent& event);

  // Whether the server is up and has said what it goes by; the first thing that it says.
  bool knows(NodeId server) const { return in_force_.contains(server); }
  // On that server; the founders' if it has said nothing.
  const Configuration& in_force(NodeId server) const;
  // Whether those who say yes are a quorum of what the server goes by, or has gone by since then:
  // when a leader counted answers, another configuration may have been in force on it.
  bool had_quorum(NodeId server, Time since, const std::function<bool(NodeId)>& yes) const;
  // The latest one among the entries through `index` that were committed and applied.
  const Configuration& committed(LogIndex index) const;
  const Configuration& latest_committed() const { return committed(~LogIndex{0}); }
  // That one, and those that are in force somewhere and may take its place.
  std::vector<const Configuration*> candidates() const;

 private:
  struct Past {
    Configuration configuration;
    Time until{};  // it was in force
  };

  [[gnu::cold]] void put_in_force(const TraceEvent& event,
                                  const wire::ConfigurationChanged& change);
  [[gnu::noinline]] void commit(EntryId entry);

  LogIndex last_entry_ = 0;  // the highest index in entries_
  Configuration founders_;
  std::map<NodeId, std::vector<Past>> past_;  // of each server, in order
  std::map<NodeId, EntryId> in_force_;
  HashMap<std::pair<LogIndex, Term>, Configuration> entries_;  // by their names
  std::map<LogIndex, Term> committed_;                         // which of them were
};

}  // namespace seedbed::raft
