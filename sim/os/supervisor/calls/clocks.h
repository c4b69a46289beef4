// The clock ids of clock_gettime(2), for the calls that take one.
#pragma once

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// The clock of a sleep or timer, whose id is the first argument. Throws CallError if there is none.
ClockKind clock_to_wait_on(const Call& call);

// The processor time that the program has used: a microsecond for each system call.
Duration processor_time(const Kernel& kernel);

}  // namespace seedbed::guest
