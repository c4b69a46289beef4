// The call stacks of this process, as addresses. Taking one allocates nothing, so a signal handler
// may do it. sim/run/native/own_code.h turns the addresses into names.
//
//   CallStack stack;
//   stack.take();
#pragma once

#include <array>
#include <cstddef>
#include <vector>

namespace seedbed {

class CallStack {
 public:
  // Records the callers of this function.
  void take();
  // In a signal handler: records the code that the signal has interrupted, and its callers.
  void take_interrupted();

  // An address within the running instruction of each frame, the innermost first. A deep stack
  // lacks its outer frames.
  std::vector<const void*> frames() const;
  const void* innermost() const { return size_ == 0 ? nullptr : frames_.front(); }

 private:
  struct Walk;

  std::array<const void*, 64> frames_{};
  size_t size_ = 0;
};

// Records the stack at which the exception `object` is about to be thrown.
void note_throw(const void* object);
// In a `catch`: the stack at which its exception was thrown. Empty if another was thrown since.
std::vector<const void*> stack_of_current_exception();

}  // namespace seedbed
