// Turns a report of two different state hashes into a report of a key and its two values.
//
//   return name_differing_key(make_state_machine_safety(), {.follow = ..., .rebuild = ...});
//
// Servers report only a hash of their state after each entry. The values come from one of two
// sources: the description of "changed keys" that precedes the hash in scenarios with
// check_recovery, or else a replay of the log, which is done only after a violation.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "sim/check/checker.h"
#include "sim/world/state_fields.h"

namespace seedbed::raft {

// The state of a replica after the log entry at `index`.
struct HashedState {
  uint64_t index = 0;
  uint64_t hash = 0;
};

struct StateSource {
  // Is shown each probe and `durable` event. Returns the state that the event reports, if any.
  std::function<std::optional<HashedState>(const TraceEvent& event)> follow;
  // Describes the state with that hash. Returns false if no known log leads to it.
  std::function<bool(const HashedState& state, StateFields& fields)> rebuild;
};

// A checker with the name and the verdict of `inner`, which must find its violations at events.
std::unique_ptr<Checker> name_differing_key(std::unique_ptr<Checker> inner, StateSource source);

}  // namespace seedbed::raft
