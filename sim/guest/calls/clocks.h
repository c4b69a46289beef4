// The clock ids of clock_gettime(2), for the calls that take one.
#pragma once

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// The clock by which a wait or timer with this id is measured. Throws CallError if there is none.
ClockKind clock_kind(int id);

// The processor time that the program has used: a microsecond for each system call.
Duration processor_time(const Kernel& kernel);

}  // namespace seedbed::guest
