// Lets one thread execute its own instructions.
#pragma once

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// Runs a thread that is ready until it is at its next system call, is parked or held, or has
// stopped or ended. Throws ChildFailure if it exceeds a limit.
void run_until_call(Kernel& kernel, Thread& thread);

}  // namespace seedbed::guest
