// What it takes to stop the thread of an interpreter at a chosen place, with debug registers.
//
//   registers.watch(thread, watchpoints_of_gil(thread, /*has_dropped=*/false));
#pragma once

#include <string_view>
#include <vector>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

bool runs_interpreter(const Thread& thread);
// With these calls a runtime schedules its threads, or prepares them.
bool is_housekeeping(std::string_view call);

// Where a thread that has Python's GIL must stop next, until it can stall without that lock.
// CPython signals a condition variable when it drops the GIL. When the thread next locks a mutex,
// it has neither the GIL nor the mutex that guards it.
std::vector<Watchpoint> watchpoints_of_gil(const Thread& thread, bool has_dropped);

class StallRegisters {
 public:
  explicit StallRegisters(Kernel& kernel) : kernel_(kernel) {}

  // Does nothing while the search for spin loops needs the thread's registers.
  void watch(Thread& thread, const std::vector<Watchpoint>& points);
  // False once the machine has refused them, which is then reported.
  bool exist() const { return has_registers_; }

 private:
  Kernel& kernel_;
  bool has_registers_ = true;
};

}  // namespace seedbed::guest
