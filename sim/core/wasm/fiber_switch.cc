// Boost.Context's two functions in WebAssembly.
//
// A function there has two stacks. The browser owns the call stack, and suspends it while an
// imported function's promise is pending (JavaScript Promise Integration, JSPI). Variables whose
// address is taken are on a second stack in linear memory, which comes from the StackPool.
// fiber_switch.js switches both.
#include <boost/context/detail/fcontext.hpp>
#include <cstddef>
#include <new>

namespace {

using boost::context::detail::transfer_t;

// What an fcontext_t points to. That of a new fiber is at the top of its stack.
struct alignas(16) Context {
  void (*entry)(transfer_t) = nullptr;  // null once the fiber has begun
  std::byte* stack_end = nullptr;
};

transfer_t handed_over;

}  // namespace

extern "C" {

// Both block until another context switches to `from`.
void seedbed_begin_fiber(void* from, void* to, void* stack_end);
void seedbed_switch_fiber(void* from, void* to);

// JavaScript calls it on a new call stack.
void seedbed_run_fiber(void* context) { static_cast<Context*>(context)->entry(handed_over); }
}

namespace boost::context::detail {

fcontext_t make_fcontext(void* top, std::size_t size, void (*entry)(transfer_t)) {
  return new (static_cast<Context*>(top) - 1) Context{entry, static_cast<std::byte*>(top) - size};
}

transfer_t jump_fcontext(fcontext_t to, void* data) {
  Context here;
  handed_over = {&here, data};
  if (const auto* next = static_cast<const Context*>(to); next->entry != nullptr) {
    seedbed_begin_fiber(&here, to, next->stack_end);
  } else {
    seedbed_switch_fiber(&here, to);
  }
  return handed_over;
}

}  // namespace boost::context::detail
