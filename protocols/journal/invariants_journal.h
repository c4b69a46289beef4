// DurableJournal: what a journal can never lose any more, by the disks alone, for the checks of
// protocols that keep one.
//
//   DurableJournal journal(members);           // one machine: its disk; several: their group
//   journal.follow(event,
//                  [&](std::string_view state, Place place) { ... },   // it begins anew, behind it
//                  [&](const storage::RecordView& record) { ... });    // the next one
//
// Places are those of Journal: a record's lsn is that behind it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/journal/disk_journal.h"
#include "protocols/journal/journal_machine.h"
#include "protocols/raft/checks/settled.h"
#include "protocols/storage/invariants_durable_log.h"
#include "sim/check/replicas/durable_image.h"
#include "sim/core/event.h"

namespace seedbed::journal {

class DurableJournal {
 public:
  explicit DurableJournal(std::vector<NodeId> members)
      : grouped_(members.size() > 1), group_(members) {}

  // Of them follow() must see all.
  static EventKinds interests() {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe);
  }
  // Takes in such an event of one of its machines. `begin(state, place)`: what was
  // told before is void; `state` is the checkpoint behind which the journal begins, and empty, with
  // place 0, if there is none. `take(record)`: the next record behind that.
  template <class Begin, class Take>
  void follow(const TraceEvent& event, Begin begin, Take take) {
    if (grouped_) {
      follow_group(event, begin, take);
    } else if (event.kind != EventKind::kProbe) {
      follow_disk(event, begin, take);
    }
  }

  // Of a group: the term of the last record. Whoever led it earlier can add nothing any more.
  raft::Term term() const { return group_.term(); }

 private:
  template <class Begin, class Take>
  void follow_disk(const TraceEvent& event, Begin begin, Take take) {
    image_.apply(event);
    log_.look(image_);
    if (log_.take_restart()) {
      const auto checkpoint = log_.checkpoint();
      begin(checkpoint ? checkpoint->state : std::string_view(), checkpoint ? checkpoint->lsn : 0);
    }
    while (const auto record = log_.next()) take(*record);
    image_.settle();
  }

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
  DurableImage image_;                                // alone: its disk
  storage::DurableLog log_{std::string(kDirectory)};  // on it
  raft::SettledLog group_;                            // of the disks of several
  JournalMachine machine_;                            // in that log
};

}  // namespace seedbed::journal
