// When the final turns of real servers' clients begin, and whether they are repeated. With
// limits.early_final_ms they wait only until each server is ready again, and each client has ended
// its other turns.
#pragma once

#include "sim/programs/channels/turns.h"
#include "sim/programs/node/machine.h"

namespace seedbed::programs {

// Call it at each start of a server.
void watch_readiness_after_healing(Machine& server);

// For take_turns(). Empty unless the scenario asks for early final turns.
AwaitEarlyFinals early_finals_of(Machine& client);

// For take_turns(): the client repeats its final turns while `is_unsatisfied`.
LookingAgain late_looks_of(Machine& client, std::function<bool()> is_unsatisfied);

}  // namespace seedbed::programs
