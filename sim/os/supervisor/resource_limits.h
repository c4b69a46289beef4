// Enforces ChildLimits on a supervised program. Each function throws ChildFailure.
#pragma once

#include <chrono>
#include <string>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// The processor time for which the program may compute without a pause. It has more until it
// prints.
std::chrono::milliseconds step_limit(const Kernel& kernel);
// Reports that `thread`, which is stopped, has exceeded step_limit(). `how` describes the loop.
[[noreturn]] void fail_as_hung(const Kernel& kernel, const Thread& thread, const char* how);
// The same for a loop that reads the clock. Throws UntimedWork.
[[noreturn]] void fail_as_untimed(const Kernel& kernel, const Thread& thread);
// "thread 17 (worker) at poll_flag (node+0x11a9)"
std::string describe_thread(const Thread& thread);

void check_output(const Kernel& kernel);
// Samples the program's memory and processor time, if the last samples are old enough. Returns true
// if it has sampled the time. Throws ChildStarved if the burst has lasted too long in real time.
bool sample_usage(Kernel& kernel);
// Fails if the burst has exceeded step_limit(). `last` is the thread that has just taken a step.
void check_burst(const Kernel& kernel, const Thread& last);

}  // namespace seedbed::guest
