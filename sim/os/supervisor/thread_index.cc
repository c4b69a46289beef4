#include "sim/os/supervisor/thread_index.h"

#include "sim/core/check.h"
#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {
namespace {

// Lists `thread` under `key` instead of `listed`.
template <class Key>
void relist(ThreadIndex::Threads<Key>& threads, Thread& thread, std::optional<Key>& listed,
            const std::optional<Key>& key) {
  if (listed == key) return;
  if (listed) threads.erase(*listed);
  listed = key;
  if (!key) return;
  const bool is_new = threads.emplace(*key, &thread).second;
  CHECK(is_new);
}

bool must_be_watched(const Thread& thread) {
  const Wait& wait = thread.wait;
  const bool needs_attempt = wait.attempt && (wait.alarm == nullptr || wait.alarm->has_rung);
  return thread.held_until || thread.loading_since || thread.state == Thread::State::kParked ||
         thread.process.is_stopped || !thread.signals.empty() || !thread.process.signals.empty() ||
         needs_attempt || wait.slack != Duration::zero() || wait.on_signal == Wait::OnSignal::kGoOn;
}

}  // namespace

bool is_runnable(const Thread& thread) {
  return (thread.state == Thread::State::kAtCall || thread.state == Thread::State::kReady) &&
         !thread.process.is_stopped && !thread.loading_since && !thread.held_until;
}

void ThreadIndex::update(Thread& thread) {
  Entry& listed = thread.index_entry;
  if (listed.age == 0) listed.age = ++threads_added_;
  Entry wanted;
  const bool waits = thread.state == Thread::State::kWaiting;
  if (is_runnable(thread)) wanted.turn = Turn(!thread.runs_first, thread.ticket);
  if (waits && thread.futex)
    wanted.waiter = Waiter{thread.process.address_space, thread.futex->address, thread.ticket};
  if (thread.state != Thread::State::kFinished && must_be_watched(thread)) {
    wanted.watched = listed.age;
  } else if (const std::optional<Deadline>& deadline = thread.wait.deadline; waits && deadline) {
    wanted.wakeups[static_cast<size_t>(deadline->clock)] = Wakeup(deadline->time, listed.age);
  }
  relist(runnable_, thread, listed.turn, wanted.turn);
  relist(watched_, thread, listed.watched, wanted.watched);
  relist(futex_waiters_, thread, listed.waiter, wanted.waiter);
  for (size_t clock = 0; clock < sleepers_.size(); ++clock)
    relist(sleepers_[clock], thread, listed.wakeups[clock], wanted.wakeups[clock]);
}

void ThreadIndex::watch_due_sleepers(ClockKind clock, Duration now) {
  for (const auto& [wakeup, thread] : sleepers(clock)) {
    if (wakeup.first > now) break;
    relist(watched_, *thread, thread->index_entry.watched, std::optional(wakeup.second));
  }
}

}  // namespace seedbed::guest
