// ServerLogs: what the disks of all servers hold, followed through the `durable` events of a run.
// The invariants look here, never at what a server says of its disk. They share one (sim/check/
// shared_views.h): files are read once, however many look at them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/raft/checks/wal_follower.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"

namespace seedbed::raft {

class ServerLogs {
 public:
  explicit ServerLogs(const std::vector<NodeId>& servers);

  // Takes in a `durable` event; ignores other nodes, and events that it has seen.
  void follow(const TraceEvent& event) {
    if (event.index > seen_ || event.index == kNoEvent) take_in(event);
  }

  // What the server would recover if it lost power now.
  const WalFollower& at(NodeId server) const;

  // True if the disks of a quorum of that configuration hold that very entry.
  bool held_by_quorum(EntryId entry, const Configuration& configuration) const;
  // The term at `index` in the logs that hold `entry` behind it; they all have the same (Log
  // Matching, §3.5). Nothing if none of them still has that entry.
  std::optional<Term> term_before(EntryId entry, LogIndex index) const;
  // The servers whose disks hold that very entry.
  std::vector<NodeId> holders(EntryId entry) const;
  // When the server's disk lost what it had at `index`, if that was the last that it lost.
  std::optional<Fact> loss_of(NodeId server, LogIndex index) const;
  // What stands on each disk, with its checkpoint; and what its files hold apart from that.
  std::vector<Persisted> contents() const;
  // The entry as it stands on the server's disk, in words; empty if it does not.
  std::string entry_in_words(NodeId server, EntryId entry) const;
  // What each of those disks has of the entry at the moment of the event.
  std::vector<Fact> facts_about(EntryId entry, const std::vector<NodeId>& servers,
                                const TraceEvent& event) const;

 private:
  struct Server {
    NodeId node{};
    DurableImage image;
    WalFollower log;
    EventIndex cut = kNoEvent;  // where its log was cut last
    Time cut_at{};
  };

  void take_in(const TraceEvent& event);
  Server* find(NodeId node);
  const Server* find(NodeId node) const;

  std::vector<NodeId> nodes_;  // of servers_, where a search touches little memory
  std::vector<Server> servers_;
  EventIndex seen_ = kNoEvent;
  WalFollower empty_;
};

}  // namespace seedbed::raft
