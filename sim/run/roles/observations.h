// Observations: what the programs of a node did, as events. Traces store them under the kind
// `choice`, although nothing is drawn for them, and their `value` is part of the run's hash.
//
//   name               id          value                     bytes
//   workload.turn, ..  the turn    1 for a final turn
//   thread.switch      ordinal     the thread that runs      the scope
//   thread.stall                   its length in ns          a sentence
//   maelstrom.output   the step    a hash of the message     its start
//   program.record                 a hash of the record      its start
//   program.old_data               when it was written       the path of a file outside of the disk
//   program.output                 the descriptor            what `exec`'s command printed
//   program.exit                   as from wait(2)
//   program.threads                                          their waits and stacks
//   service.health                                           the problem; empty if there is none
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/world/env.h"

namespace seedbed {

struct ProgramObservation {
  uint64_t id = 0;
  uint64_t value = 0;
  std::string_view bytes = {};
};

inline void emit_observation(Env& env, std::string_view name, const ProgramObservation& seen) {
  env.scheduler().stream().emit({.kind = EventKind::kChoice,
                                 .node = env.self(),
                                 .id = seen.id,
                                 .value = seen.value,
                                 .name = name,
                                 .bytes = seen.bytes});
}

}  // namespace seedbed
