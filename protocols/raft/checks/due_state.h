// DueState: the state that results from the committed entries, rebuilt by a correct state machine
// from what remains on the disks. Only for reports: the cost is linear in the log's length.
//
//   if (const auto due = due_state(logs.contents(), 150, hash, limits)) {
//     const Difference one = difference(machine, *due);  // "k4 is "c7.1" there", ""c7.2""
//   }
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/raft/core/types.h"
#include "protocols/raft/kv/kv.h"

namespace seedbed::raft {

struct DueState {
  KvStateMachine machine;
  std::vector<std::string> keys;  // the keys that the entries mention
};

// The state after entry `last`: the one with `state_hash` if a disk leads to it, and otherwise the
// result of replaying all entries. Returns nothing if no disk has them any more.
std::optional<DueState> due_state(const std::vector<Persisted>& logs, LogIndex last,
                                  uint64_t state_hash, const KvLimits& limits);

// Describes how a state differs from the expected one; empty if only their histories differ.
struct Difference {
  std::string actual;
  std::string expected;
};
Difference difference(const KvStateMachine& state, const DueState& due);

}  // namespace seedbed::raft
