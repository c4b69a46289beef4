// Detects a thread that waits in a loop without system calls, as in a spin lock.
//
// The thread is stepped one instruction at a time. If its registers and the top of its stack repeat
// with a period, it makes no progress until another thread changes memory. It is then left at a
// point of the cycle that depends only on the cycle, not on when the stepping began. A loop that
// keeps its only counter elsewhere in memory can be mistaken for such a wait.
#pragma once

#include <cstddef>
#include <optional>

#include "sim/guest/trace/tracee.h"

namespace seedbed::guest {

struct SpinProbe {
  size_t period = 0;         // in instructions; 0: the thread does not spin
  std::optional<Stop> stop;  // set if the thread ran into a call, a signal or its end
};

// Steps a stopped thread through about `max_steps` instructions, in search of a cycle.
// A call that unblocks one of the `pending_signals` ends the probe with Stop::kCallBoundary.
SpinProbe probe_for_spin(Tracee& tracee, size_t max_steps, uint64_t pending_signals);

// Steps a stopped thread, which is in an endless loop, to the lowest address that the loop reaches
// in its outermost function. That place does not depend on where the thread was stopped, unless a
// round of the loop has thousands of instructions.
void step_to_head_of_loop(Tracee& tracee);

}  // namespace seedbed::guest
