// Strace: prints the system calls of one node to stderr. It only reads the state of the
// programs, so no run depends on it.
//
//   Strace strace("n1");
//   own_inputs(scenario).strace = &strace;
//   runner.run(scenario, seed);   //   0.000412 n1 [31007] close(3) = 0
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/core/time.h"

namespace seedbed::guest {

struct Kernel;
struct Thread;

class Strace {
 public:
  explicit Strace(std::string node) : node_(std::move(node)) {}

  bool has_printed() const { return has_printed_; }

  // --- For the supervisor ---

  // `clock` gives the time since the start of the run. No call is printed without it.
  void use_clock(std::function<Duration()> clock) { clock_ = std::move(clock); }
  void begin_call(const Kernel& kernel, Thread& thread);
  // Notes `what` the supervisor lacks for the call that it is handling.
  void mark_refusal(std::string_view what) { refusal_ = what; }
  // The handler has returned no result. Prints the call if its thread waits or has ended.
  void suspend_call(const Kernel& kernel, const Thread& thread);
  void end_call(const Kernel& kernel, Thread& thread, int64_t result);

 private:
  void print(const Kernel& kernel, const Thread& thread, const std::string& text);

  std::string node_;
  std::function<Duration()> clock_;
  std::string refusal_;
  bool has_printed_ = false;
};

}  // namespace seedbed::guest
