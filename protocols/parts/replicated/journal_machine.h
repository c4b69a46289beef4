// JournalMachine: a journal as the replicated state machine of a Raft group. Pure: members that
// have applied the same commands have the same state.
//
//   JournalMachine machine;
//   machine.apply(encode_append({encode(Prepared{...})}));
//   machine.apply(encode_checkpoint(machine.end(), state));
//   machine.contents();                       // what a new leader recovers from
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/machine/journal.h"

namespace seedbed::journal {

// Encodes the command that appends `records`.
std::string encode_append(const std::vector<JournalRecord>& records);
// Encodes the command that replaces all records through `place` with the checkpoint `state`.
std::string encode_checkpoint(Place place, std::string_view state);

class JournalMachine {
 public:
  // Applies one command. Returns false and changes nothing if the command is malformed, or is a
  // checkpoint at a position outside [begin(), end()].
  bool apply(std::string_view command);

  const JournalContents& contents() const { return contents_; }
  // The position of the checkpoint, and the position after the last record.
  Place begin() const { return begin_; }
  Place end() const { return begin_ + contents_.records.size(); }

  // Encodes and decodes the state. restore() returns false and changes nothing if `bytes` is
  // malformed.
  std::string snapshot() const;
  bool restore(std::string_view bytes);

 private:
  JournalContents contents_;
  Place begin_ = 0;
};

}  // namespace seedbed::journal
