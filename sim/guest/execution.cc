#include "sim/guest/execution.h"

#include <sys/wait.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "sim/guest/resource_limits.h"
#include "sim/guest/signals.h"
#include "sim/guest/trace/spin.h"

namespace seedbed::guest {
namespace {

using std::chrono::microseconds;

// A thread that reads the clock this often without a system call is waiting for time to pass.
constexpr int64_t kClockReadsPerStep = 1000;
// The search for a spin costs about as much as the computing that precedes it.
constexpr microseconds kFirstSearch{50'000};
constexpr microseconds kTimePerSearchStep{50};
constexpr size_t kMaxReportedSpinners = 3;

// One stretch of a thread's execution, from a resumption to the next system call.
class Stretch {
 public:
  Stretch(Kernel& kernel, Thread& thread)
      : kernel_(kernel), thread_(thread), tracee_(thread.tracee), period_(tick_period(kernel)) {}

  void run() {
    kernel_.vdso.clock().reads_left = kClockReadsPerStep;
    thread_.blocked.reset();
    // A thread that was parked most likely still spins.
    const size_t known_period = std::exchange(thread_.spin_period, 0);
    if (known_period > 0 && !search_for_spin(4 * known_period)) return;
    while (advance()) {
    }
  }

 private:
  // Runs the thread to its next stop. Returns true if it is to go on.
  bool advance() {
    const int signal = std::exchange(signal_, 0);
    if (pending_signals(thread_) == 0) {
      tracee_.resume(signal);
    } else if (signal == 0) {
      // The filter lets the calls pass that could unblock the pending signal.
      tracee_.resume_to_boundary();
    } else {
      // As in Linux, the next signal interrupts the handler before its first instruction.
      tracee_.step_instruction(signal);
      const Stop stop = tracee_.wait_for_stop();
      return stop.kind == Stop::kSignal && stop.value == SIGTRAP ? deliver_unblocked()
                                                                 : handle(stop);
    }
    return handle(next_stop());
  }

  // The kernel presets the result at the entry of a call.
  bool is_entering_call() const {
    return tracee_.registers().call().number >= 0 && tracee_.registers().result() == -ENOSYS;
  }

  Stop next_stop() {
    for (;;) {
      if (const Stop stop = tracee_.wait(); stop.kind != Stop::kStillRunning) return stop;
      const bool has_run = count_processor_time();
      if (sample_usage(kernel_) && !has_run) look_at_stalled_thread();
      if (elapsed_ < next_look_ && elapsed_ < step_limit(kernel_)) continue;
      tracee_.interrupt();
      is_interrupted_ = true;
    }
  }

  // Called at a tick. Returns false if the thread has not run since the last one. Most stretches
  // see no tick, so the first one stands for a period.
  bool count_processor_time() {
    const Duration now = processor_time_of(thread_.process.host_id);
    const Duration used = time_at_tick_ ? now - *time_at_tick_ : Duration(period_);
    time_at_tick_ = now;
    elapsed_ += std::max(used, Duration::zero());
    return used > Duration::zero();
  }

  // As a rule the thread waits for a processor, which does not count.
  void look_at_stalled_thread() {
    const char state = state_of_thread(tracee_.id());
    // It can sleep in a call that the filter lets pass.
    if (state == 'S') elapsed_ += kernel_.burst_clock.period();
    if (state != 'Z') return;
    // If the process was killed from outside, its leader reports only after the other threads.
    for (const Thread* other : kernel_.threads_of(thread_.process)) {
      if (other != &thread_) Tracee::try_reap(other->tracee.id());
    }
  }

  // These return true if the thread is to go on.

  bool handle(const Stop& stop) {
    switch (stop.kind) {
      case Stop::kCall: thread_.state = Thread::State::kAtCall; return false;
      case Stop::kCallBoundary: return is_entering_call() || deliver_unblocked();
      case Stop::kEnded: return end_process(stop.value);
      case Stop::kSignal: return handle_signal(stop.value);
      case Stop::kInterrupted: return !std::exchange(is_interrupted_, false) || look_at_loop();
      default: return true;
    }
  }

  bool deliver_unblocked() {
    deliver_signal(kernel_, thread_);
    thread_.blocked.reset();
    return !thread_.process.status && !thread_.process.is_stopped;
  }

  bool end_process(int status) {
    kernel_.end_process(thread_.process, status);
    return false;
  }

  bool handle_signal(int number) {
    const siginfo_t info = tracee_.signal_info();
    if (thread_.raised && thread_.raised->si_signo == number) {
      tracee_.set_signal_info(*std::exchange(thread_.raised, std::nullopt));
      signal_ = number;
      return true;
    }
    if (info.si_code <= 0) return true;  // from outside of the simulation
    if (number == SIGSEGV && info.si_code == SI_KERNEL && emulate_instruction())
      return kernel_.vdso.clock().reads_left > 0;
    // A fault. If it cannot be handled, the kernel has reset the action.
    SignalAction& action = thread_.process.actions[number];
    if (!has_handler(action)) return end_process(number);
    if ((action.flags & SA_RESETHAND) != 0) action = {};
    signal_ = number;
    return true;
  }

  bool emulate_instruction() {
    const std::string code = tracee_.read_available(tracee_.registers().instruction_pointer(), 3);
    // The counter runs at 1 GHz. It ticks only for instructions that read it.
    const Duration counter = kernel_.now() + kClockReadCost;
    const auto emulated = tracee_.change_registers().emulate_instruction(code, counter.count());
    if (emulated == Registers::Emulated::kCounter) {
      kernel_.advance_clock(kClockReadCost);
      --kernel_.vdso.clock().reads_left;
    }
    return emulated != Registers::Emulated::kNothing;
  }

  bool look_at_loop() {
    if (elapsed_ >= step_limit(kernel_)) {
      step_to_head_of_loop(tracee_);
      fail_as_hung(kernel_, thread_, "a loop without system calls");
    }
    next_look_ = 2 * elapsed_;
    // Only another thread or a signal can end a spin.
    if (kernel_.threads.size() == 1 && kernel_.timers.empty()) return true;
    return search_for_spin(
        std::max<size_t>(elapsed_ / kTimePerSearchStep, 4 * kernel_.longest_spin_period));
  }

  bool search_for_spin(size_t max_steps) {
    const SpinProbe probe = probe_for_spin(tracee_, max_steps, pending_signals(thread_));
    if (time_at_tick_) time_at_tick_ = processor_time_of(thread_.process.host_id);
    if (probe.stop) return handle(*probe.stop);
    if (probe.period == 0) return true;
    thread_.state = Thread::State::kParked;
    thread_.spin_period = probe.period;
    kernel_.longest_spin_period = std::max(kernel_.longest_spin_period, probe.period);
    std::set<int>& reported = kernel_.reported_spinners;
    if (reported.size() < kMaxReportedSpinners && reported.insert(thread_.id).second)
      kernel_.port->report(Limitation::kParkedLoop, describe_thread(thread_));
    return false;
  }

  Kernel& kernel_;
  Thread& thread_;
  Tracee& tracee_;
  microseconds period_;
  Duration elapsed_{};  // the thread's processor time, without that of the searches for a spin
  std::optional<Duration> time_at_tick_;  // of its process
  Duration next_look_ = kernel_.longest_spin_period > 0 ? period_ * 3 / 2 : kFirstSearch;
  bool is_interrupted_ = false;
  int signal_ = 0;  // to deliver at the next resumption
};

}  // namespace

// A program that has spun once will do it again, so the supervisor then looks sooner.
microseconds tick_period(const Kernel& kernel) {
  return microseconds(kernel.longest_spin_period > 0 ? 250 : 10'000);
}

void run_until_call(Kernel& kernel, Thread& thread) { Stretch(kernel, thread).run(); }

}  // namespace seedbed::guest
