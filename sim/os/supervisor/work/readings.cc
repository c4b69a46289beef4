#include "sim/os/supervisor/work/readings.h"

#include <sys/syscall.h>

#include <csignal>
#include <set>
#include <utility>

#include "sim/os/supervisor/code/emulation.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

bool reads_clock(const SystemCall& call) {
#ifdef SYS_time  // newer processors lack the older calls
  if (call.number == SYS_time) return true;
#endif
  return call.number == SYS_clock_gettime || call.number == SYS_gettimeofday ||
         call.number == SYS_times || call.number == SYS_getrusage;
}

}  // namespace

Readings::Readings(Kernel& kernel, Thread& thread) : kernel_(kernel), thread_(thread) {
  allow(thread.work.readings_until_stop());
}

void Readings::allow(int64_t readings) {
  kernel_.vdso.clock().reads_left = allowed_ = readings;
  seen_ = 0;
}

// A reading for which the vDSO has fallen back on a system call counts too.
int64_t Readings::made() const { return allowed_ - kernel_.vdso.clock().reads_left; }

bool Readings::are_new() {
  const int64_t now_made = made();
  return std::exchange(seen_, now_made) != now_made;
}

void Readings::charge(int64_t readings) {
  if (readings == 0) return;
  const Duration time = thread_.work.add_readings(readings);
  kernel_.advance_clock(time);
  kernel_.time_of_work += time;
  thread_.step_of_reading = thread_.steps;
}

// The count ends before any system call, because instruments stop at more of them.
std::optional<Stop> Readings::count_gaps(const std::function<std::optional<Stop>()>& take_step) {
  if (thread_.raised) return std::nullopt;
  const size_t max_steps = thread_.work.begin_due_count();
  if (max_steps == 0 && made() == 0) allow(thread_.work.readings_until_stop());
  if (max_steps == 0) return std::nullopt;
  charge(made());
  allow(kReadingsPerPoll);
  // A step would unblock the signal for good. The thread cannot see its mask without a call.
  const uint64_t mask = thread_.tracee.signal_mask();
  thread_.tracee.set_signal_mask(mask & ~signal_bit(SIGTRAP));
  GapCount count;
  size_t last_gap = 0;
  std::optional<Stop> stop;
  std::set<Address> executed_pages;
  while (count.steps < max_steps && count.readings < GapCount::kEnoughReadings && !stop) {
    const Address next = thread_.tracee.registers().instruction_pointer();
    const std::string code = thread_.tracee.read_available(next, kMaxInstructionBytes);
    if (code.starts_with(arch::call_instruction())) break;
    // Only the processor knows whether a page may be executed, and heeds the debug registers.
    const bool needs_processor =
        executed_pages.insert(next / kPageBytes).second || !thread_.spin_watch.addresses.empty();
    if (needs_processor || !emulate(decode_for_emulation(code, next), thread_.tracee))
      stop = take_step();
    ++count.steps;
    last_gap = are_new() ? 0 : last_gap + 1;
    count.readings = static_cast<size_t>(seen_);
  }
  thread_.tracee.set_signal_mask(mask);
  count.is_long = count.steps == max_steps && last_gap >= max_steps / 2;
  thread_.work.end_count(count);
  charge(made());
  allow(thread_.work.readings_until_stop());
  return stop;
}

void Readings::finish() {
  const bool is_at_call = thread_.state == Thread::State::kAtCall;
  const bool is_at_reading = is_at_call && reads_clock(thread_.tracee.registers().call());
  const bool bypasses_vdso = is_at_reading && made() <= allowed_;
  charge(made() + (bypasses_vdso ? 1 : 0));
  if (is_at_reading) {
    thread_.polls_clock = thread_.work.take_poll() || bypasses_vdso;
  } else if (is_at_call) {
    thread_.work.end_streak();
  }
}

}  // namespace seedbed::guest
