// The turns of a client that is a program: when each begins, and which ones a reproducer keeps.
//
//   take_turns(env, task, origin, recorder, lull, [&](const Turn& turn) {
//     ask_the_program(turn);                         // blocks until the turn has ended
//     return AfterTurn::kContinues;
//   });
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "sim/programs/channels/late_looks.h"
#include "sim/programs/records/recorder.h"
#include "sim/run/protocol.h"
#include "sim/world/env.h"

namespace seedbed::programs {

// The names of `choice` events. Beside them, sites::kTurnEvent begins a turn; its value is 1 for a
// final turn.
inline constexpr std::string_view kTurnEndEvent = "workload.turn_end";
inline constexpr std::string_view kClientDoneEvent = "workload.client_done";
// The client has used its turn `id` for a burst of `value` operations, which a lull follows.
inline constexpr std::string_view kBurstEvent = "workload.burst";
// The client has taken turns, and has ended before its final ones.
inline constexpr std::string_view kClientLeftEvent = "workload.client_left";

struct Turn {
  uint64_t number = 0;  // from 1
  bool is_final = false;
  uint64_t seed = 0;  // below 2^53; it depends only on the run's seed, the client and `number`
  // At most one of these is set. A program may ignore them, and take an ordinary turn.
  uint32_t burst = 1;         // the number of operations that it is to start at once
  bool for_operator = false;  // it is to give an operator's command
};

// The quiet time after a burst, in which no client takes a normal turn.
struct Lull {
  Time begin = kStart;
  Time end = kStart;
};

// The one that the clients of a run share. A client without a `setup` has its own.
std::shared_ptr<Lull> lull_of(const Setup* setup);

enum class AfterTurn {
  kContinues,
  kLeft,          // the program has taken this turn or an earlier one, and takes no more
  kTakesNoTurns,  // it never has
};

// False if a reproducer leaves the turn out.
bool is_kept(const ClientTask& task, uint64_t turn);

// Blocks until the final turns may begin early, or until `timeout` has passed.
using AwaitEarlyFinals = std::function<void(Duration timeout)>;

// For a client whose final turns may be repeated (late_looks.h).
struct LookingAgain {
  const LateLooks* looks = nullptr;
  // Asked after each round of final turns, beside the question whether any operation ended ok.
  std::function<bool()> is_unsatisfied = nullptr;
  std::function<void()> announce = nullptr;  // called before the first repetition
};

// How a client makes up for lost work after the faults. The hashes of recorded runs depend on it.
enum class MakeUp {
  kAtOnce,  // in at most as many turns as the normal ones, without pauses
  // A server that is still starting refuses at once, so all those turns could fail within
  // milliseconds. A patient client pauses after a failure, and has twice as many turns, since it
  // must make up for these failures too.
  kPatiently,
};

// Blocks until the client has taken its last turn, and then calls task.finished. The times of the
// plan count from `origin`. A client that takes no more turns is done when the final ones would
// begin. Early final turns are repeated unless all their operations end ok.
void take_turns(Env& env, const ClientTask& task, Duration origin, const Recorder& recorder,
                Lull& lull, const std::function<AfterTurn(const Turn&)>& take,
                const AwaitEarlyFinals& await_early_finals = nullptr,
                const LookingAgain& again = {}, MakeUp make_up = MakeUp::kAtOnce);

}  // namespace seedbed::programs
