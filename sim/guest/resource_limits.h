// Enforces ChildLimits on a supervised program. Each function throws ChildFailure.
#pragma once

#include <chrono>
#include <string>

#include "sim/guest/kernel.h"

namespace seedbed::guest {

// The real time for which the program may compute without a pause. It has more until it prints.
std::chrono::milliseconds real_time_limit(const Kernel& kernel);
// Reports that `thread`, which is stopped, has exceeded real_time_limit(). `how` describes the
// loop.
[[noreturn]] void fail_as_hung(const Kernel& kernel, const Thread& thread, const char* how);
// "thread 17 (worker) at poll_flag (node+0x11a9)"
std::string describe_thread(const Thread& thread);

void check_output(const Kernel& kernel);
// Samples the resident memory, if the last sample is old enough.
void check_memory(Kernel& kernel);

}  // namespace seedbed::guest
