// The turns of a client that is a program: when each begins, and which ones a reproducer keeps.
//
//   take_turns(env, task, recorder, [&](const Turn& turn) {
//     ask_the_program(turn);                         // blocks until the turn has ended
//     return true;
//   });
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "sim/programs/records/recorder.h"
#include "sim/run/protocol.h"
#include "sim/world/env.h"

namespace seedbed::programs {

// The names of `choice` events. Beside them, sites::kTurnEvent begins a turn; its value is 1 for a
// final turn.
inline constexpr std::string_view kTurnEndEvent = "workload.turn_end";
inline constexpr std::string_view kClientDoneEvent = "workload.client_done";

struct Turn {
  uint64_t number = 0;  // from 1
  bool is_final = false;
  uint64_t seed = 0;  // below 2^53; it depends only on the run's seed, the client and `number`
};

// Blocks until the client has taken its last turn, and then calls task.finished. `take` returns
// false if the program takes no turns. Such a client is done when the final turns would begin.
void take_turns(Env& env, const ClientTask& task, const Recorder& recorder,
                const std::function<bool(const Turn&)>& take);

}  // namespace seedbed::programs
