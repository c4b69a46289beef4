// Journal: the log from which a server recovers its state after a crash.
//
//   journal.force({encode(Prepared{...})});                   // Blocks until it is durable.
//   const Place end = journal.append({encode(End{...})});     // durable some time later
//   journal.checkpoint(end, state);
//
// A journal is stored on a disk (disk_journal.h) or replicated on a Raft group
// (protocols/parts/replicated). Both keep records in the order in which they were appended, without
// gaps.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/result.h"

namespace seedbed::journal {

// One record. The journal's user defines the types, and the journal does not interpret them.
struct JournalRecord {
  uint8_t type = 0;
  std::string bytes;
};

// A position in the journal, just after a record. Later positions are greater.
using Place = uint64_t;

struct JournalContents {
  std::string checkpoint;              // empty if there is none
  std::vector<JournalRecord> records;  // after the checkpoint
};

class Journal {
 public:
  virtual ~Journal() = default;

  // Blocks. Returns the durable contents. Call it once, before any other function. Fails with
  // kCorrupt if durable data was lost; the server must then not serve.
  virtual Result<JournalContents> recover() = 0;
  // Appends `records` atomically, and returns the position after them. Never blocks.
  virtual Place append(std::vector<JournalRecord> records) = 0;
  // Blocks until the journal is durable through `place`. If the outcome can no longer be
  // determined, the process ends and the call does not return.
  virtual void await(Place place) = 0;
  // Blocks until `state`, the state at `place`, has replaced all records through `place`. Returns
  // false if the checkpoint could not be written; the caller may retry.
  virtual bool checkpoint(Place place, std::string_view state) = 0;
  // The position after the last appended record.
  virtual Place end() const = 0;
  // The writer's incarnation, or its term in a group. Each writer has a different number. Records
  // that an earlier writer failed to make durable never appear later.
  virtual uint32_t life() const = 0;
  // Blocks until it is certain that no other writer had taken over at the time of the call. If one
  // had, the process ends and the call does not return.
  virtual void confirm() = 0;

  // Like append(), for a single record.
  virtual Place append_one(uint8_t type, std::string_view bytes) {
    return append({{.type = type, .bytes = std::string(bytes)}});
  }
  // Blocks until the records are durable.
  void force(std::vector<JournalRecord> records) { await(append(std::move(records))); }
};

}  // namespace seedbed::journal
