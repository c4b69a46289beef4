// Debug registers that watch data as well as instructions. arch.cc implements them.
#pragma once

#include <sys/types.h>

#include <vector>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

// The si_code TRAP_HWBKPT, which glibc 2.28 does not define.
inline constexpr int kTrapOfDebugRegister = 4;

struct Watchpoint {
  Address address = 0;
  // The thread stops after it has read or written the byte, instead of before it executes it.
  bool is_data = false;
};

namespace arch {

// Like set_debug_registers().
bool set_watchpoints(pid_t thread, const std::vector<Watchpoint>& points);
// True if the single step that has stopped `thread` has accessed watched data. The signal of such a
// stop shows only the step.
bool has_stepped_on_watched_data(pid_t thread);

}  // namespace arch
}  // namespace seedbed::guest
