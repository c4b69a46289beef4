// LineFollower: follows the threads of an interpreter through the user's own code. It names the
// addresses at which debug registers must stop a thread, and writes nothing to the process.
//
//   LineFollower::Step step = follower.begin_stretch(tracee);
//   arch::set_watchpoints(tracee.id(), step.watched);
//   step = follower.at_trap(tracee);   // each time that one of them has stopped the thread
#pragma once

#include <cstdint>
#include <vector>

#include "sim/os/supervisor/trace/tracee.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

class LineFollower {
 public:
  struct Step {
    std::vector<Watchpoint> watched;  // from now on; at most arch::kDebugRegisters
    uint64_t line = 0;                // a hash of the place in the user's code; 0 outside of it
    Address frame = 0;                // of the call that is at `line`
  };

  virtual ~LineFollower() = default;

  // Call it before a thread resumes. The result has no line.
  virtual Step begin_stretch(const Tracee& tracee) = 0;
  // For the thread of the last begin_stretch().
  virtual Step at_trap(const Tracee& tracee) = 0;
};

}  // namespace seedbed::guest
