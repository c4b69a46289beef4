// Finds out, by single steps, whether a thread waits in a loop without system calls.
//
// If the thread's state repeats, it makes no progress until another thread changes memory. It is
// then left at a point of the cycle that depends only on the cycle, not on when the stepping began.
// A loop with a counter has no such point: see spin_sites.h.
// docs/decisions/0027-spin-loops.md describes the whole mechanism.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/os/supervisor/spin/loop_inputs.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

// A cycle. Its registers and inputs are those of the point at which a probe has left the thread.
struct SpinCycle {
  std::vector<Address> instructions = {};  // of one period; empty: there is no cycle
  size_t atomics = 0;                      // in one period
  uint64_t registers = 0;                  // their hash
  LoopInputs inputs = {};
};

struct SpinProbe {
  SpinCycle cycle = {};
  std::optional<Stop> stop = {};  // set if the thread ran into a call, a signal or its end
};

struct ProbeLimits {
  size_t steps = 0;
  // To its first state. A loop that counts in memory returns there, but has no cycle.
  size_t returns = SIZE_MAX;
};

// Steps a stopped thread in search of a cycle. A call that unblocks one of the `pending_signals`
// ends the probe with Stop::kCallBoundary.
SpinProbe probe_for_spin(Tracee& tracee, const ProbeLimits& limits, uint64_t pending_signals);

struct Recurrence {
  bool is_seen = false;
  std::optional<Stop> stop = {};
};

// Lets a stopped thread run at full speed to a few more visits of its present instruction, and
// looks whether a state recurs there. That is assumed on a machine without debug registers. The
// thread must have neither pending signals nor spin sites.
Recurrence watch_for_recurrence(Tracee& tracee);

bool is_trap_of_debug_register(const siginfo_t& info);

// Steps a thread until it is before its `count`th atomic instruction, for at most `max_steps`. A
// loop holds no lock before one of them. Returns the stop if anything else comes first.
std::optional<Stop> step_to_atomic(Tracee& tracee, size_t count, size_t max_steps);

// It does not depend on where the thread was stopped, unless a round of the loop has thousands of
// instructions, or the rounds take different paths.
struct LoopSurvey {
  Address head = 0;    // the lowest address that the loop reaches in its outermost function
  uint64_t shape = 0;  // a hash of its instructions' places, which is the same in every process
  // The loop cannot end by itself: it polls memory, and no branch or address depends on a value
  // that changes. A `pause` instruction is taken as a sign of that too.
  bool waits = false;
  std::optional<Stop> stop;
};

// Steps a stopped thread through some thousand instructions, and leaves it at the loop's head.
LoopSurvey survey_loop(Tracee& tracee, uint64_t pending_signals);

}  // namespace seedbed::guest
