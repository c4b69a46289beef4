// Runs the threads of a program, one at a time. A step takes one thread through its system call and
// up to the next. Before each step at which several threads can run, the Port chooses one.
#pragma once

#include <optional>

#include "sim/core/time.h"
#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// Runs threads until all of them wait, or until the program has used a slice of virtual time.
// Returns the time from the program's clock until it can go on without input: zero if it is busy,
// and nothing if it has no timer. Throws ChildFailure.
std::optional<Duration> run_slice(Kernel& kernel);

// Starts a new period for the limits on time and output.
void begin_burst(Kernel& kernel);

}  // namespace seedbed::guest
