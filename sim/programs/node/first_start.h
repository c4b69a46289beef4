// options.data.durable_first_start: what a server has written when it is first ready is durable,
// and no power cut leaves half of it. Without that option, these functions leave the disk alone.
#pragma once

#include "sim/programs/node/machine.h"

namespace seedbed::programs {

// Call it at each start of a server, after its boot and before its set-up. For a server without
// a health check, it also arranges the end of the first start.
void protect_first_start(Machine& server);

// Call it when the role's `ready` command has succeeded, or before the node runs a set-up command.
void end_first_start(Machine& server);

// Blocks while the role's `ready` command runs once. A success ends the first start.
bool passes_ready_test(Machine& server);

// Blocks until the first start is over. This is for one after the set-up phase, on an emptied disk.
void await_end_of_first_start(Machine& server);

}  // namespace seedbed::programs
