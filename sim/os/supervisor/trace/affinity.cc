#include "sim/os/supervisor/trace/affinity.h"

#include <sched.h>
#include <unistd.h>

#include <chrono>

#include "sim/os/process/usage_clock.h"

namespace seedbed::guest {
namespace {

constexpr std::chrono::milliseconds kRebalancePeriod{100};

// The affinity belongs to the process, not to a run, and no run can observe it.
struct Pinning {
  int processor = -1;  // -1: not pinned
  cpu_set_t original{};
  std::chrono::nanoseconds since{};
};

Pinning& pinning() {
  static Pinning state;
  return state;
}

void pin(pid_t thread, int processor) {
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(processor, &only);
  sched_setaffinity(thread, sizeof(only), &only);
}

}  // namespace

void pin_supervisor() {
  Pinning& state = pinning();
  const auto now = coarse_real_time();
  if (state.processor >= 0) {
    if (now - state.since < kRebalancePeriod) return;
    unpin_supervisor();
    usleep(1);  // the kernel wakes a thread on an idle processor, if there is one
  }
  if (sched_getaffinity(0, sizeof(state.original), &state.original) != 0) return;
  state.processor = sched_getcpu();
  state.since = now;
  if (state.processor >= 0) pin(0, state.processor);
}

void unpin_supervisor() {
  Pinning& state = pinning();
  if (state.processor >= 0) sched_setaffinity(0, sizeof(state.original), &state.original);
  state.processor = -1;
}

void follow_supervisor(pid_t thread, int* processor) {
  const int wanted = pinning().processor;
  if (wanted < 0 || *processor == wanted) return;
  pin(thread, wanted);
  *processor = wanted;
}

}  // namespace seedbed::guest
