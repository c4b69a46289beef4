// RealDeadline: a real time at which a run of programs is abandoned, even while it waits for a
// program that hangs.
//
//   RealDeadline deadline(1min);
//   own_inputs(scenario).deadline = &deadline;
//   const RunResult result = runner.run(scenario, seed);
//   if (deadline.has_struck()) ...  // the result says nothing about the programs
#pragma once

#include <chrono>

#include "sim/os/process/usage_clock.h"

namespace seedbed {

class RealDeadline {
 public:
  explicit RealDeadline(std::chrono::nanoseconds from_now) : time_(coarse_real_time() + from_now) {}

  // True if the deadline has passed. The caller must then end its run.
  bool strike() {
    has_struck_ |= coarse_real_time() >= time_;
    return has_struck_;
  }
  // True if it has ended a run.
  bool has_struck() const { return has_struck_; }

 private:
  std::chrono::nanoseconds time_;  // of coarse_real_time()
  bool has_struck_ = false;
};

}  // namespace seedbed
