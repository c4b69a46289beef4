#include "sim/core/call_stack.h"

#include <unwind.h>

#include <cstdint>
#include <cstring>
#include <exception>

namespace seedbed {
namespace {

constinit CallStack last_throw;
// Inverted, so that the search for pointers into the arena does not find it.
constinit uintptr_t last_thrown = 0;

}  // namespace

struct CallStack::Walk {
  CallStack& stack;
  bool awaits_signal;

  // WebAssembly has no call stacks that a program can read.
  void run() {
    stack.size_ = 0;
#if !defined(__EMSCRIPTEN__)
    _Unwind_Backtrace(
        [](_Unwind_Context* context, void* self) {
          int is_interrupted = 0;
          const uintptr_t next = _Unwind_GetIPInfo(context, &is_interrupted);
          const bool has_room = static_cast<Walk*>(self)->add(next, is_interrupted != 0);
          return has_room ? _URC_NO_REASON : _URC_END_OF_STACK;
        },
        this);
#endif
  }

  // A caller's address is that of the instruction after its call.
  bool add(uintptr_t next, bool is_interrupted) {
    awaits_signal = awaits_signal && !is_interrupted;
    if (awaits_signal || next == 0) return true;
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    stack.frames_[stack.size_++] = reinterpret_cast<const void*>(is_interrupted ? next : next - 1);
    return stack.size_ < stack.frames_.size();
  }
};

void CallStack::take() { Walk{.stack = *this, .awaits_signal = false}.run(); }

void CallStack::take_interrupted() { Walk{.stack = *this, .awaits_signal = true}.run(); }

std::vector<const void*> CallStack::frames() const {
  std::vector<const void*> taken(frames_.begin(), frames_.end());
  taken.resize(size_);
  return taken;
}

void note_throw(const void* object) {
  last_thrown = ~reinterpret_cast<uintptr_t>(object);
  last_throw.take();
}

// An exception_ptr is a pointer to the thrown object (Itanium C++ ABI, and both libraries).
std::vector<const void*> stack_of_current_exception() {
  const std::exception_ptr current = std::current_exception();
  uintptr_t object = 0;
  std::memcpy(&object, static_cast<const void*>(&current), sizeof(object));
  return ~object == last_thrown ? last_throw.frames() : std::vector<const void*>();
}

}  // namespace seedbed
