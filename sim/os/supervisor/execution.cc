#include "sim/os/supervisor/execution.h"

#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/processor/queries.h"
#include "sim/os/supervisor/resource_limits.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/spin/probe.h"
#include "sim/os/supervisor/stalls/instruments.h"
#include "sim/os/supervisor/trace/filter.h"
#include "sim/os/supervisor/trace/host_memory.h"
#include "sim/os/supervisor/trace/placement.h"
#include "sim/os/supervisor/work/readings.h"

namespace seedbed::guest {
namespace {

using std::chrono::microseconds;

// A probe may take this many steps, or one for each kTimePerProbeStep of the stretch.
constexpr size_t kStepsOfProbe = 6000;
constexpr microseconds kTimePerProbeStep{200};
constexpr size_t kReturnsOfProbe = 3;
// Before a loop becomes a site, a probe rules out each cycle that a survey could take for waiting.
constexpr size_t kStepsOfProbeAfterSurvey = 4000;
constexpr size_t kMaxReportedSpinners = 3;
constexpr microseconds kFirstSurvey{400'000};
// A loop reads the clock if it has done so after this part of the step limit.
constexpr int kPartsOfStepLimit = 16;
// After this long, any loop is tried as one that waits.
constexpr std::chrono::seconds kPatienceWithLoop{20};
// A thread that yields in a spin loop sleeps for longer each time.
constexpr microseconds kSleepPerSpinYield{20};
constexpr microseconds kLongestSpinSleep{5000};
constexpr uint32_t kMaxDoublingsOfRetry = 10;
constexpr size_t kAtomicsTriedAtYield = 5;
constexpr size_t kMaxStepsAtYield = 500;

// One stretch of a thread's execution, from a resumption to the next system call.
class Stretch {
 public:
  Stretch(Kernel& kernel, Thread& thread)
      : kernel_(kernel),
        thread_(thread),
        tracee_(thread.tracee),
        instruments_(kernel.instruments.get()),
        spin_sites_(kernel.port->spin_sites()),
        pace_(kernel.search_pace),
        readings_(kernel, thread) {}

  void run() {
    if (begin()) {
      while (advance()) {
      }
    }
    readings_.finish();
  }

 private:
  // Returns true if the thread is to go on.
  bool begin() {
    thread_.blocked.reset();
    if (spin_sites_ != nullptr) spin_sites_->prepare(kernel_, thread_);
    const SpinState::Loop known = thread_.spin.resume();
    may_hold_lock_ = known.atomics > 0 || std::exchange(thread_.spin_watch.has_yielded, false);
    if (instruments_ != nullptr && !thread_.runs_first &&
        !handle_any(with_traps([&] { return instruments_->before_stretch(thread_); })))
      return false;
    if (known.period > 0) return retry_loop(known);
    return handle_any(readings_.count_gaps([&] {
      return instruments_ == nullptr ? step_once(tracee_)
                                     : instruments_->step_without_visit(thread_);
    }));
  }

  // Returns `execute()`, during which SIGTRAP is not blocked. Otherwise a trap would make the
  // kernel unblock it for good, and reset its handler. The thread stops before it can see the mask.
  template <class Function>
  std::invoke_result_t<Function> with_traps(const Function& execute) {
    const uint64_t mask = instruments_ == nullptr || thread_.raised ? 0 : tracee_.signal_mask();
    if ((mask & signal_bit(SIGTRAP)) == 0) return execute();
    tracee_.set_signal_mask(mask & ~signal_bit(SIGTRAP));
    const auto result = execute();
    tracee_.set_signal_mask(mask);
    return result;
  }

  // Runs the thread to its next stop. Returns true if it is to go on.
  bool advance() {
    const int signal = std::exchange(signal_, 0);
    const bool has_pending = pending_signals(thread_) != 0;
    if (signal != 0 && (has_pending || instruments_ != nullptr)) {
      // As in Linux, the next signal interrupts the handler before its first instruction.
      tracee_.step_instruction(signal);
      Stop stop = tracee_.wait_for_stop();
      for (; stop.kind == Stop::kInterrupted; stop = tracee_.wait_for_stop())
        tracee_.step_instruction();
      return stop.kind == Stop::kSignal && stop.value == SIGTRAP ? deliver_unblocked()
                                                                 : handle(stop);
    }
    if (instruments_ != nullptr && tracee_.is_at_call_entry()) {
      Instruments::follow_memory_call(thread_);
      if (changes_signal_mask(tracee_.registers().call())) {
        tracee_.resume_to_boundary();
        return handle(next_stop());
      }
    }
    if (tracee_.is_at_call_entry()) {
      const SystemCall call = tracee_.registers().call();
      if (changes_only_memory(call) && needs_placement(call)) return place_mapping(call);
      if (changes_only_memory(call) && host_limits_memory()) return execute_memory_call();
    }
    return handle(with_traps([&] {
      // The filter lets the calls pass that could unblock a pending signal.
      has_pending ? tracee_.resume_to_boundary() : tracee_.resume(signal);
      return next_stop();
    }));
  }

  // Lets the kernel execute the call at whose entry the thread waits, and looks at the result.
  bool execute_memory_call() {
    const SystemCall call = tracee_.registers().call();
    tracee_.resume_to_boundary();
    const Stop stop = next_stop();
    if (stop.kind != Stop::kCallBoundary) return handle(stop);
    thread_.process.was_refused_reservation |=
        judge_memory_call(tracee_.id(), call, tracee_.registers().result());
    return pending_signals(thread_) == 0 || deliver_unblocked();
  }

  bool place_mapping(const SystemCall& call) {
    const int64_t result = execute_with_placement(tracee_, call);
    tracee_.finish_call(result);
    thread_.process.was_refused_reservation |= judge_memory_call(tracee_.id(), call, result);
    return pending_signals(thread_) == 0 || deliver_unblocked();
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
      if (readings_.are_new() && elapsed_ > period_) read_clock_at_ = elapsed_;
      if (elapsed_ < step_limit(kernel_) && !is_time_to_look()) continue;
      tracee_.interrupt();
      is_interrupted_ = true;
    }
  }

  bool is_time_to_look() {
    if (elapsed_ < next_look_) return false;
    next_look_ =
        elapsed_ < kFirstSurvey ? std::min<Duration>(2 * elapsed_, kFirstSurvey) : 2 * elapsed_;
    if (may_wait() && (pace_.may_search() || elapsed_ >= kPatienceWithLoop)) return true;
    pace_.add_miss({});
    return false;
  }

  // Only another thread or a signal can end a spin.
  bool may_wait() const { return kernel_.threads.size() > 1 || !kernel_.timers.empty(); }

  // Called at a tick. Returns false if the thread has not run since the last one. Most stretches
  // see no tick, so the first one stands for a period.
  bool count_processor_time() {
    const Duration now = processor_time_of(thread_.process.host_id);
    const Duration used = time_at_tick_ ? now - *time_at_tick_ : Duration(period_);
    time_at_tick_ = now;
    elapsed_ += std::max(used, Duration::zero());
    pace_.add_computing(std::max(used, Duration::zero()));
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
      case Stop::kCall: return arrive_at_call();
      case Stop::kCallBoundary: return is_entering_call() || deliver_unblocked();
      case Stop::kEnded: return end_process(stop.value);
      case Stop::kSignal: return handle_signal(stop.value);
      case Stop::kInterrupted: return !std::exchange(is_interrupted_, false) || look_at_loop();
      default: return true;
    }
  }

  bool handle_any(const std::optional<Stop>& stop) {
    return stop ? handle(*stop) : !thread_.held_until;
  }

  bool arrive_at_call() {
    const SystemCall call = tracee_.registers().call();
    if (instruments_ != nullptr) tracee_.assume_no_call();  // no other call can change the mask
    if (instruments_ != nullptr && !thread_.runs_first) instruments_->at_call(thread_);
    if (changes_only_memory(call) || changes_signal_mask(call)) return !thread_.held_until;
    thread_.state = Thread::State::kAtCall;
    if (may_hold_lock_ && call.number == SYS_futex) thread_.spin.leave();
    if (call.number != SYS_futex) thread_.spin_watch.yields = 0;
    return false;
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
    if (number == SIGXCPU) {             // a program's own limits are only simulated
      note_shortage(Shortage::kProcessorTime);
      require_no_shortage();
    }
    if (is_trap_of_debug_register(info) && JavaStalls::is_in_ambush(thread_))
      return handle_any(with_traps([&] { return instruments_->at_trap(thread_); }));
    if (is_trap_of_debug_register(info))
      return spin_sites_ == nullptr || !spin_sites_->visit(kernel_, thread_) || yield_in_loop();
    if (number == SIGTRAP && info.si_code == SI_KERNEL && instruments_ != nullptr) {
      if (const auto hit = instruments_->recognise_breakpoint(thread_))
        return handle_any(with_traps([&] { return instruments_->at_breakpoint(thread_, *hit); }));
    }
    if (number == SIGSEGV && info.si_code == SI_KERNEL && emulate_instruction())
      return kernel_.vdso.clock().reads_left > 0;
    judge_fault(tracee_.id(), info);
    // A fault. If it cannot be handled, the kernel has reset the action.
    SignalAction& action = thread_.process.actions[number];
    if (!has_handler(action)) return end_process(number);
    if ((action.flags & SA_RESETHAND) != 0) action = {};
    signal_ = number;
    return true;
  }

  bool emulate_instruction() {
    if (answer_query(tracee_)) return true;
    const std::string code = tracee_.read_available(tracee_.registers().instruction_pointer(), 3);
    // The counter runs at 1 GHz. It ticks only for instructions that read it.
    const Duration counter = kernel_.now() + kClockReadCost;
    if (!tracee_.change_registers().emulate_counter_reading(code, counter.count())) return false;
    kernel_.vdso.clock().pay_for_reading();
    --kernel_.vdso.clock().reads_left;
    return true;
  }

  bool look_at_loop() {
    const Duration before = processor_time_of(kernel_.supervisor);
    SpinProbe probe = may_wait() ? probe_if_likely() : SpinProbe();
    if (!probe.stop && probe.cycle.instructions.empty()) probe = survey();
    // The kernel works about as long for the thread's stops as the supervisor does.
    if (probe.cycle.instructions.empty())
      pace_.add_miss(2 * (processor_time_of(kernel_.supervisor) - before));
    time_at_tick_ = processor_time_of(thread_.process.host_id);
    return park_or_go_on(probe);
  }

  SpinProbe probe_if_likely() {
    const bool can_watch = pending_signals(thread_) == 0 && thread_.spin_watch.addresses.empty();
    const Address place = tracee_.registers().instruction_pointer();
    if (can_watch && !pace_.is_in_known_loop(place)) {
      const Recurrence recurrence = with_traps([&] { return watch_for_recurrence(tracee_); });
      if (!recurrence.is_seen) return {.stop = recurrence.stop};
    }
    const size_t steps = std::max({can_watch ? kStepsOfProbe : 0, 3 * pace_.longest_period(),
                                   static_cast<size_t>(elapsed_ / kTimePerProbeStep)});
    return probe_within({.steps = steps, .returns = kReturnsOfProbe});
  }

  // May make the loop a site, or end the program. Returns a cycle that it has found instead.
  SpinProbe survey() {
    const bool is_overdue = elapsed_ >= step_limit(kernel_);
    const bool may_repeat = may_wait() && spin_sites_ != nullptr;
    if (!is_overdue && (!may_wait() || elapsed_ < kFirstSurvey)) return {};
    const LoopSurvey loop =
        with_traps([&] { return survey_loop(tracee_, pending_signals(thread_)); });
    if (may_wait() && !loop.stop && loop.waits) {
      SpinProbe probe = probe_within({.steps = kStepsOfProbeAfterSurvey});
      if (probe.stop || !probe.cycle.instructions.empty()) return probe;
    }
    const bool reads_clock = read_clock_at_ >= Duration(step_limit(kernel_)) / kPartsOfStepLimit;
    if (is_overdue && reads_clock && !loop.waits) fail_as_untimed(kernel_, thread_);
    if (may_repeat && !loop.stop &&
        (loop.waits || is_overdue || elapsed_ >= kPatienceWithLoop || SpinSites::has_seen(loop)))
      spin_sites_->add(kernel_, thread_, loop);
    if (is_overdue) fail_as_hung(kernel_, thread_, "a loop without system calls");
    return {.stop = loop.stop};
  }

  // The thread was parked in `loop`, and most likely still spins.
  bool retry_loop(const SpinState::Loop& loop) {
    if (loop.atomics > 0) {
      const bool goes_on = park_or_go_on(probe_within({.steps = 3 * loop.period}));
      delay_next_retry();
      return goes_on;
    }
    if (thread_.spin_inputs.have_changed(tracee_)) return true;
    park(loop);
    return false;
  }

  // Each retry takes hundreds of single steps, and each step of another thread causes one. A loop
  // that stays parked during a stall most likely waits for its end.
  void delay_next_retry() {
    const std::optional<Duration> end =
        instruments_ == nullptr ? std::nullopt : instruments_->end_of_next_stall();
    if (thread_.state != Thread::State::kParked || !end) {
      thread_.vain_retries = 0;
      return;
    }
    const uint32_t retries = std::min(++thread_.vain_retries, kMaxDoublingsOfRetry);
    thread_.held_until = std::min(*end, kernel_.now() + kSleepPerSpinYield * (1 << retries));
  }

  SpinProbe probe_within(const ProbeLimits& limits) {
    return with_traps([&] { return probe_for_spin(tracee_, limits, pending_signals(thread_)); });
  }

  bool park_or_go_on(const SpinProbe& probe) {
    if (probe.cycle.instructions.empty()) return handle_any(probe.stop);
    report_spinner();
    const SpinCycle& cycle = probe.cycle;
    thread_.spin_inputs = cycle.inputs;
    const SpinState::Loop loop{cycle.instructions.size(), cycle.atomics, cycle.registers};
    const size_t atomic = thread_.spin.atomic_to_park_at(loop.atomics);
    if (const auto stop = with_traps([&] { return step_to_atomic(tracee_, atomic, loop.period); }))
      return handle(*stop);
    pace_.add_spin(cycle.instructions);
    park(loop);
    return false;
  }

  void park(const SpinState::Loop& loop) {
    thread_.state = Thread::State::kParked;
    thread_.spin.park(loop);
  }

  // The loop may hold a lock at its site, so the thread also yields before its atomic instructions.
  bool yield_in_loop() {
    report_spinner();
    SpinWatch& watch = thread_.spin_watch;
    const size_t atomic = watch.yields++ % kAtomicsTriedAtYield;
    const auto stop = with_traps([&] { return step_to_atomic(tracee_, atomic, kMaxStepsAtYield); });
    const bool is_back_at_site =
        stop && stop->kind == Stop::kSignal && is_trap_of_debug_register(tracee_.signal_info());
    if (stop && !is_back_at_site) return handle(*stop);
    watch.has_yielded = true;
    kernel_.hold(thread_,
                 kernel_.now() + std::min(watch.yields * kSleepPerSpinYield, kLongestSpinSleep));
    return false;
  }

  void report_spinner() {
    std::set<int>& reported = kernel_.reported_spinners;
    if (reported.size() < kMaxReportedSpinners && reported.insert(thread_.id).second)
      kernel_.port->report(Limitation::kParkedLoop, describe_thread(thread_));
  }

  Kernel& kernel_;
  Thread& thread_;
  Tracee& tracee_;
  Instruments* instruments_;  // may be null
  SpinSites* spin_sites_;     // may be null
  SearchPace& pace_;
  Readings readings_;
  microseconds period_ = pace_.tick_period();
  Duration elapsed_{};  // the thread's processor time, without that of the searches for a spin
  std::optional<Duration> time_at_tick_;  // of its process
  Duration next_look_ = pace_.patience();
  Duration read_clock_at_{};  // the last tick that has seen a new reading
  bool is_interrupted_ = false;
  bool may_hold_lock_ = false;  // it has resumed in a spin loop
  int signal_ = 0;              // to deliver at the next resumption
};

}  // namespace

void run_until_call(Kernel& kernel, Thread& thread) {
  CHECK(thread.state == Thread::State::kReady && !thread.held_until);
  Stretch(kernel, thread).run();
}

}  // namespace seedbed::guest
