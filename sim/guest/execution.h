// Lets one thread execute its own instructions.
#pragma once

#include <chrono>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// The period of the Ticker that must exist while a thread runs.
std::chrono::microseconds tick_period(const Kernel& kernel);

// Runs a thread that is ready until it is at its next system call, is parked or held, or has
// stopped or ended. Throws ChildFailure if it exceeds a limit.
void run_until_call(Kernel& kernel, Thread& thread);

}  // namespace seedbed::guest
