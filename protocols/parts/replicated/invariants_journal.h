// DurableJournal: the durable contents of a journal, derived from disk events, for checks.
//
//   DurableJournal journal(members);           // one node: its disk; several: their Raft log
//   journal.follow(event,
//                  [&](std::string_view state, Place place) { ... },   // a checkpoint
//                  [&](const storage::RecordView& record) { ... });    // the next record
//
// Positions are those of Journal: a record's lsn is the position after that record.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocols/parts/machine/disk_journal.h"
#include "protocols/parts/replicated/journal_machine.h"
#include "protocols/parts/storage/invariants_log_view.h"
#include "protocols/raft/checks/settled.h"
#include "sim/core/event.h"

namespace seedbed::journal {

class DurableJournal {
 public:
  explicit DurableJournal(std::vector<NodeId> members)
      : grouped_(members.size() > 1), group_(members) {}

  // The kinds of event that follow() must see.
  static EventKinds interests() {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe);
  }
  // Processes one event of a member. Calls `begin(state, place)` when the journal restarts from the
  // checkpoint `state` at position `place`, which supersedes all records reported so far; without a
  // checkpoint, `state` is empty and `place` is 0. Calls `take(record)` for each following record.
  template <class Begin, class Take>
  void follow(const TraceEvent& event, Begin begin, Take take) {
    if (grouped_) return follow_group(event, begin, take);
    const auto restart = [&](const std::optional<storage::CheckpointView>& checkpoint) {
      begin(checkpoint ? checkpoint->state : std::string_view(), checkpoint ? checkpoint->lsn : 0);
    };
    disk_.follow(event, restart, take);
  }

  // For a group: the term of the last record. Leaders of earlier terms can no longer append.
  raft::Term term() const { return group_.term(); }

 private:
  template <class Begin, class Take>
  void follow_group(const TraceEvent& event, Begin begin, Take take) {
    group_.follow(event);
    while (const auto command = group_.next_view()) {
      const Place first = machine_.begin();
      Place known = machine_.end();
      if (!machine_.apply(*command)) continue;
      const JournalContents& contents = machine_.contents();
      if (machine_.begin() != first) {
        begin(std::string_view(contents.checkpoint), machine_.begin());
        known = machine_.begin();
      }
      for (Place place = known; place < machine_.end(); ++place) {
        const JournalRecord& record = contents.records[place - machine_.begin()];
        take(storage::RecordView{.lsn = place + 1, .type = record.type, .payload = record.bytes});
      }
    }
  }

  bool grouped_;
  storage::LogView disk_{kDirectory};  // single node: the log on its disk
  raft::SettledLog group_;             // group: the committed Raft log
  JournalMachine machine_;             // group: the journal in that log
};

}  // namespace seedbed::journal
