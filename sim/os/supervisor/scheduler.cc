// Invariants:
// 1. Every thread is stopped, except the one in run_until_call().
// 2. No decision depends on real time or processor time, except that a limit ends the program.
// 3. A thread is parked exactly if its SpinState is, which asserts that.
// 4. Kernel::index lists each thread as it now is, except the one that is taking a step.
// 5. Only a runnable thread takes a step, and no finished thread is left when one is chosen.
#include "sim/os/supervisor/scheduler.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/supervisor/calls/descriptors.h"
#include "sim/os/supervisor/calls/io_workers.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/execution.h"
#include "sim/os/supervisor/resource_limits.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/stalls/instruments.h"
#include "sim/os/supervisor/trace/affinity.h"
#include "sim/os/supervisor/trace/matched_traps.h"
#include "sim/os/supervisor/trace/ticker.h"

namespace seedbed::guest {
namespace {

using State = Thread::State;

constexpr std::array kClocks{ClockKind::kMonotonic, ClockKind::kWall};

// Steps cost virtual time only in bulk. So the times of a run do not depend on a few calls more or
// less, which the user's environment can cause; and still no thread can stop the clock.
constexpr uint64_t kStepsPerSlice = 1000;
constexpr Duration kSliceCost = std::chrono::milliseconds(1);
// A thread may loop forever while others serve. Its slices then cost more and more, so that the
// run ends in a reasonable real time.
constexpr int64_t kCheapSlices = 50;
constexpr int64_t kMaxSliceFactor = 100;
constexpr uint64_t kFreeCallsAtStartup = 50'000;
// As in Linux, a wait may last this much longer than asked.
constexpr Duration kTimerSlack = std::chrono::microseconds(50);
// A slice continues across sleeps that end this soon. Go's runtime takes one after each input.
constexpr Duration kMaxRunAhead = std::chrono::microseconds(160);
// A jump of the time of day is not announced, so a wait for it is reconsidered this often.
constexpr Duration kWallClockRecheck = std::chrono::milliseconds(50);
// A program's execve(2) takes this long. On Linux, a daemon that has just forked gets ready while
// the next program is loading, even if it first closes every possible descriptor. So the loading
// goes on, up to the maximum, while a forked process is busy with its first steps.
constexpr Duration kMinLoadingTime = std::chrono::milliseconds(1);
constexpr Duration kMaxLoadingTime = std::chrono::milliseconds(50);
constexpr uint64_t kFirstStepsOfFork = 20'000;

// A stop suspends the waits that a signal could interrupt.
bool has_active_wait(const Thread& thread) {
  return thread.state == State::kWaiting &&
         (!thread.process.is_stopped || thread.wait.on_signal == Wait::OnSignal::kGoOn);
}

bool has_loaded(const Kernel& kernel, const Thread& thread) {
  const auto is_busy_fork = [](const auto& other) {
    return is_runnable(*other) && !other->process.has_own_image && other->steps < kFirstStepsOfFork;
  };
  const bool gives_way = std::any_of(kernel.threads.begin(), kernel.threads.end(), is_busy_fork);
  return kernel.now() - *thread.loading_since >= (gives_way ? kMaxLoadingTime : kMinLoadingTime);
}

bool is_due(const Kernel& kernel, const std::optional<Deadline>& deadline) {
  return deadline && kernel.time_until(*deadline) <= Duration::zero();
}

std::optional<Deadline> deadline_of(const Kernel& kernel, const Wait& wait) {
  if (wait.slack == Duration::zero()) return wait.deadline;
  Duration slack = wait.slack;
  for (const auto& [age, other] : kernel.index.watched()) {
    if (other->wait.on_signal == Wait::OnSignal::kGoOn) return wait.deadline;
    if (!other->held_until) continue;
    // The pauses of a poller double in the course of a stall.
    slack = std::clamp(wait.deadline->time - kernel.latest_hold, Duration::zero(), wait.slack);
  }
  return Deadline{wait.deadline->time + slack};
}

void expire_timers(Kernel& kernel) {
  for (size_t i = 0; i < kernel.timers.size(); ++i) {
    const std::shared_ptr<Timer> timer = kernel.timers[i].lock();
    if (timer == nullptr || !is_due(kernel, timer->next)) continue;
    int64_t expirations = 1;
    if (timer->interval == Duration::zero()) {
      timer->next.reset();
    } else {
      expirations += -kernel.time_until(*timer->next) / timer->interval;
      timer->next->time += expirations * timer->interval;
    }
    timer->expire(expirations);
  }
}

Outcome attempt_to_finish(Thread& thread) {
  if (thread.wait.alarm != nullptr) thread.wait.alarm->reset();
  try {
    return thread.wait.attempt ? thread.wait.attempt() : std::nullopt;
  } catch (const CallError& error) {
    return -error.number;
  }
}

// `visit` may change any thread, and so which ones are watched.
template <class Function>
void visit_watched_threads(Kernel& kernel, const Function& visit) {
  const auto& watched = kernel.index.watched();
  for (auto entry = watched.begin(); entry != watched.end();) {
    const auto [age, thread] = *entry;
    visit(*thread);
    kernel.index.update(*thread);
    entry = watched.upper_bound(age);
  }
}

// Ends the waits that can end.
void wake_threads(Kernel& kernel) {
  run_io_workers(kernel);
  send_io_signals(kernel);
  for (const ClockKind clock : kClocks) kernel.index.watch_due_sleepers(clock, kernel.now(clock));
  visit_watched_threads(kernel, [&](Thread& thread) {
    if (thread.held_until && *thread.held_until <= kernel.now()) {
      thread.held_until.reset();
      thread.ticket = ++kernel.next_ticket;
    }
    if (has_active_wait(thread)) {
      if (const Outcome result = attempt_to_finish(thread)) {
        kernel.finish_call(thread, *result);
      } else if (is_due(kernel, deadline_of(kernel, thread.wait))) {
        kernel.finish_call(thread, thread.wait.on_timeout);
      }
    }
    deliver_signal(kernel, thread);
  });
}

void unpark(Kernel& kernel, Thread& thread) {
  thread.spin.unpark(kernel.spin_counters);
  thread.state = State::kReady;
  thread.ticket = ++kernel.next_ticket;
  kernel.index.update(thread);
}

// Lets parked threads look at memory again, if another thread has run since they did. A loop may
// hold a lock that another one spins for, so it is parked before each atomic instruction in turn.
// Without progress only one loop turns at a time, or the others could miss the free lock.
void unpark_threads(Kernel& kernel) {
  std::vector<Thread*> unchanged;
  bool has_unparked = false;
  visit_watched_threads(kernel, [&](Thread& thread) {
    if (thread.state != State::kParked) return;
    if (!thread.spin.has_news(kernel.spin_counters)) return unchanged.push_back(&thread);
    unpark(kernel, thread);
    has_unparked = true;
  });
  if (has_unparked || unchanged.size() < 2) return;
  for (Thread* thread : unchanged) {
    if (thread->spin.can_turn() && !thread->process.is_stopped) return unpark(kernel, *thread);
  }
}

void find_runnable_threads(Kernel& kernel) {
  wake_threads(kernel);
  kernel.sweep();
  if (kernel.instruments != nullptr) kernel.instruments->stalls().report_ended();
  for (auto entry = kernel.index.watched().begin(); entry != kernel.index.watched().end();) {
    Thread& thread = *entry++->second;
    if (!thread.loading_since || !has_loaded(kernel, thread)) continue;
    thread.loading_since.reset();
    kernel.index.update(thread);
  }
}

uint64_t priority_of(const Kernel& kernel, const Thread& thread) {
  return kernel.port->priority(thread.id, thread.yields, thread.steps);
}

// The runnable thread at `position` in the order that Port::choose_thread() describes.
Thread& runnable_at(const Kernel& kernel, size_t position) {
  const auto& runnable = kernel.index.runnable();
  if (priority_of(kernel, *runnable.begin()->second) != 0) {
    std::vector<std::tuple<uint64_t, bool, uint64_t, Thread*>> ranked;
    for (const auto& [turn, thread] : runnable)
      ranked.emplace_back(priority_of(kernel, *thread), thread != kernel.current, thread->ticket,
                          thread);
    std::sort(ranked.begin(), ranked.end());  // no two tickets are equal
    return *std::get<Thread*>(ranked.at(position));
  }
  if (kernel.current != nullptr && is_runnable(*kernel.current) && position-- == 0)
    return *kernel.current;
  const auto found = std::ranges::find_if(runnable, [&](const auto& entry) {
    return entry.second != kernel.current && position-- == 0;
  });
  CHECK(found != runnable.end());
  return *found->second;
}

// Null unless a thread that runs first is runnable.
Thread* urgent_thread(const Kernel& kernel) {
  const auto& runnable = kernel.index.runnable();
  return !runnable.empty() && runnable.begin()->second->runs_first ? runnable.begin()->second
                                                                   : nullptr;
}

Thread* choose_thread(Kernel& kernel) {
  const auto& runnable = kernel.index.runnable();
  expire_timers(kernel);
  find_runnable_threads(kernel);
  if (runnable.empty()) {
    // A second pass also finds a reader whom a waiting writer has served in the first.
    unpark_threads(kernel);
    find_runnable_threads(kernel);
  }
  // A writer and a reader that waits for all its bytes can take many turns before either finishes.
  while (runnable.empty() && std::exchange(kernel.has_moved_bytes, false))
    find_runnable_threads(kernel);
  if (runnable.size() < 2) return runnable.empty() ? nullptr : runnable.begin()->second;
  if (Thread* const urgent = urgent_thread(kernel)) return urgent;
  Thread& first = runnable_at(kernel, 0);
  const size_t position = kernel.port->choose_thread(runnable.size());
  if (position == 0) return &first;
  Thread& chosen = runnable_at(kernel, position);
  ++first.yields;
  return &chosen;
}

bool must_stop(const Kernel& kernel) {
  return (kernel.stops_at_line && kernel.output->first_line()) ||
         (kernel.instruments != nullptr && kernel.instruments->functions().ends_slice());
}

// A thread that waits for a futex keeps its place among the waiters.
void put_behind_others(Kernel& kernel, Thread& thread) {
  if (thread.futex) return;
  thread.ticket = ++kernel.next_ticket;
  kernel.index.update(thread);
}

// Ends the turn of the thread that ran last.
void give_way(Kernel& kernel) {
  Thread* const last = std::exchange(kernel.current, nullptr);
  if (last == nullptr || last->state == State::kFinished) return;
  ++last->yields;
  put_behind_others(kernel, *last);
}

void take_step(Kernel& kernel, Thread& thread) {
  CHECK(is_runnable(thread) && !thread.tracee.is_running());
  if (kernel.current != nullptr && kernel.current != &thread)
    put_behind_others(kernel, *kernel.current);
  kernel.current = &thread;
  ++thread.steps;
  if (kernel.instruments != nullptr) {
    kernel.instruments->stalls().note_step(thread);
    kernel.instruments->functions().note_step(thread);
    if (thread.state == State::kAtCall) Instruments::follow_memory_call(thread);
  }
  if (thread.state == State::kAtCall) handle_call(kernel, thread);
  // A loop that has left its lock only to wake a waiter would take the lock again at once.
  const bool has_left_loop = thread.spin.finish_leaving();
  const bool gives_way = std::exchange(thread.gives_way, false) || has_left_loop;
  if (gives_way) give_way(kernel);
  const bool is_preempted = !thread.runs_first && urgent_thread(kernel) != nullptr;
  if (thread.state == State::kReady && is_runnable(thread) && !must_stop(kernel) && !gives_way &&
      !is_preempted)
    run_until_call(kernel, thread);
  thread.spin.end_step(kernel.spin_counters);
  kernel.index.update(thread);
  CHECK(thread.state == State::kFinished || !thread.tracee.is_running());
}

std::optional<Duration> time_to_next_deadline(const Kernel& kernel) {
  std::optional<Duration> nearest;
  const auto consider = [&](const std::optional<Deadline>& deadline) {
    if (!deadline) return;
    Duration left = kernel.time_until(*deadline);
    if (deadline->clock == ClockKind::kWall) left = std::min(left, kWallClockRecheck);
    nearest = std::min(nearest.value_or(Duration::max()), left + kTimerSlack);
  };
  for (const ClockKind clock : kClocks) {
    const auto& sleepers = kernel.index.sleepers(clock);
    if (!sleepers.empty()) consider(sleepers.begin()->second->wait.deadline);
  }
  for (const auto& [age, thread] : kernel.index.watched()) {
    if (has_active_wait(*thread)) consider(deadline_of(kernel, thread->wait));
    if (thread->held_until) consider(Deadline{*thread->held_until});
    if (thread->loading_since) consider(Deadline{*thread->loading_since + kMinLoadingTime});
  }
  for (const auto& weak : kernel.timers) {
    if (const auto timer = weak.lock()) consider(timer->next);
  }
  return nearest;
}

// Charges a busy program for its slice, and gives its other threads a turn.
void end_busy_slice(Kernel& kernel) {
  if (kernel.output->bytes_written() > 0 || kernel.calls > kFreeCallsAtStartup)
    kernel.advance_clock(
        kSliceCost * std::clamp<int64_t>(++kernel.busy_slices - kCheapSlices, 1, kMaxSliceFactor));
  unpark_threads(kernel);
  give_way(kernel);
}

// The clock has moved while a thread worked, so it goes behind those whose waits have ended.
void end_turn_of_work(Kernel& kernel) {
  expire_timers(kernel);
  wake_threads(kernel);
  unpark_threads(kernel);
  give_way(kernel);
}

// Chooses a thread, after sleeps that end by `horizon` if all threads wait.
Thread* choose_thread_until(Kernel& kernel, Duration horizon) {
  for (;;) {
    if (Thread* const thread = choose_thread(kernel)) return thread;
    const std::optional<Duration> sleep = time_to_next_deadline(kernel);
    if (!sleep || kernel.now() + *sleep > horizon) return nullptr;
    kernel.advance_clock(*sleep);
  }
}

// Takes steps, the first with `thread`. Returns true if all threads wait.
bool run_threads(Kernel& kernel, Thread* thread) {
  const Duration horizon = kernel.now() + kMaxRunAhead;
  const Duration end_of_turn = kernel.now() + kTurnOfWork;
  kernel.burst_clock.resume();
  std::optional<Ticker> ticker;
  std::chrono::microseconds period{};
  for (; thread != nullptr; thread = choose_thread_until(kernel, horizon)) {
    // The world sees a disk operation before anything that the program does later.
    if (kernel.options.data != nullptr && kernel.options.data->has_operation()) return false;
    const std::chrono::microseconds wanted = kernel.search_pace.tick_period();
    if (std::exchange(period, wanted) != wanted) ticker.emplace(period);
    take_step(kernel, *thread);
    require_no_shortage();
    if (kernel.instruments != nullptr) kernel.instruments->stalls().report_ended();
    check_output(kernel);
    sample_usage(kernel);
    check_burst(kernel, *thread);
    if (must_stop(kernel)) return false;
    if (++kernel.burst_steps % kStepsPerSlice == 0) {
      end_busy_slice(kernel);
      return false;
    }
    if (kernel.now() >= end_of_turn) {
      end_turn_of_work(kernel);
      return false;
    }
  }
  return true;
}

}  // namespace

void begin_burst(Kernel& kernel) {
  kernel.burst_steps = 0;
  kernel.burst_clock = UsageClock();
  kernel.printed_before_burst = kernel.bytes_printed();
}

std::optional<Duration> run_slice(Kernel& kernel) {
  kernel.synchronize_clock();
  if (kernel.burst_steps == 0) kernel.burst_began = kernel.now();
  if (kernel.instruments != nullptr) kernel.instruments->functions().begin_slice();
  if (Thread* const first = choose_thread(kernel)) {
    pin_supervisor();
    match_traps();
    if (!run_threads(kernel, first)) return Duration::zero();
  }
  kernel.busy_slices = 0;
  // Loading a program is work, so a loop that only starts programs still reaches the step limit.
  const auto is_loading = [](const auto& entry) { return entry.second->loading_since.has_value(); };
  if (std::ranges::none_of(kernel.index.watched(), is_loading)) begin_burst(kernel);
  return time_to_next_deadline(kernel);
}

}  // namespace seedbed::guest
