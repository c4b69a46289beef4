// Readings: the readings of the clock in one stretch of a thread's execution. It stops the thread
// after as many as its WorkMeter allows, and advances the clock by their charge.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

struct Kernel;
struct Thread;

class Readings {
 public:
  // Make it before the thread executes anything.
  Readings(Kernel& kernel, Thread& thread);

  // If a count of instructions is due, makes it, with `take_step` for those that it cannot
  // emulate. Returns the stop that ends it.
  std::optional<Stop> count_gaps(const std::function<std::optional<Stop>()>& take_step);
  // True if the thread, which may be running, has read the clock since the last call.
  bool are_new();
  // Call it when the stretch is over.
  void finish();

 private:
  void allow(int64_t readings);
  void charge(int64_t readings);
  int64_t made() const;

  Kernel& kernel_;
  Thread& thread_;
  int64_t allowed_ = 0;
  int64_t seen_ = 0;  // by are_new()
};

}  // namespace seedbed::guest
