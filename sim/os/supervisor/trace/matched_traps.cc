#include "sim/os/supervisor/trace/matched_traps.h"

#include <csignal>

#include "sim/core/guard.h"
#include "sim/core/sanitizers.h"
#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {
namespace {

// The sanitizer's allocator reads the precise clock, and its runtime owns SIGSEGV.
constexpr bool kMatchesTraps = !sanitizers::kAddress;

struct TrapState {
  volatile std::sig_atomic_t is_matched = 0;
  struct sigaction previous_action {};
};
constinit TrapState trap_state;

// Returns to the instruction that faulted. A real fault then happens again, and reaches the
// previous handler.
void on_trap(int /*signal*/) {
  const ChildDoor door;
  lift_traps();
}

}  // namespace

void match_traps() {
  if (!kMatchesTraps || trap_state.is_matched != 0) return;
  struct sigaction action {};
  action.sa_handler = on_trap;
  action.sa_flags = SA_ONSTACK;
  sigaction(SIGSEGV, &action, &trap_state.previous_action);
  trap_state.is_matched = 1;
  arch::trap_time_stamp_counter(true);
  arch::trap_cpuid(true);
}

void lift_traps() {
  if (trap_state.is_matched == 0) return;
  arch::trap_time_stamp_counter(false);
  arch::trap_cpuid(false);
  trap_state.is_matched = 0;
  sigaction(SIGSEGV, &trap_state.previous_action, nullptr);
}

}  // namespace seedbed::guest
