// SettledLog: the durably committed prefix of a group's log, read from its members' disks.
//
//   SettledLog log(members);
//   log.follow(event);                              // a `durable` event, or a `probe`
//   while (const auto entry = log.next()) ...       // in the order of the log, each once
//
// An entry and all before it count as committed once a member reports the
// commit and a quorum of disks has the entry. The members must report commits
// (GroupOptions::tells_commits), and must be the group's initial members.
//
// The disks alone are not enough: a member may vote while a write is in flight, based on its log
// without that write (section 10.2.1). The write would count here, but did not in the election.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/storage/invariants_log_view.h"
#include "protocols/raft/core/types.h"
#include "protocols/raft/server/storage.h"
#include "sim/core/event.h"

namespace seedbed::raft {

class SettledLog {
 public:
  explicit SettledLog(const std::vector<NodeId>& members);

  // The topics that follow() needs, as in EventSink::needs().
  static bool needs(Topic topic);
  // Processes a `durable` or `probe` event. Ignores other nodes.
  void follow(const TraceEvent& event);
  // The term of the last committed entry. No earlier leader can commit anything.
  Term term() const { return settled_.term; }
  // The next committed command; nothing if there is none yet.
  std::optional<std::string> next() { return std::optional<std::string>(next_view()); }
  // Like next(), without a copy. Valid until follow().
  std::optional<std::string_view> next_view();
  // The index of the command that was returned last.
  LogIndex index() const { return told_; }
  // True if entry `index` is committed, next() has passed it, and the disk of `node` holds it.
  bool is_on_disk(NodeId node, LogIndex index) const;

 private:
  struct Record {
    Term term{};
    EntryKind kind = EntryKind::kCommand;
    std::string data;
  };
  struct Member {
    NodeId node{};
    storage::LogView log{kWalDirectory};
    EntryId base;
    std::deque<Record> entries;  // after the base

    LogIndex last() const { return base.index + entries.size(); }
    const Record* find(LogIndex index) const;
  };

  void begin(Member& member, const std::optional<storage::CheckpointView>& bytes);
  void take(Member& member, uint8_t type, std::string_view payload);
  void commit(EntryId through);

  std::vector<Member> members_;
  EntryId settled_;          // the last committed entry
  LogIndex told_ = 0;        // the last index that next() has passed
  std::vector<Term> terms_;  // of the entries 1 to `told_`
};

}  // namespace seedbed::raft
