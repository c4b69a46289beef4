// ThreadIndex: finds the threads that the scheduler needs, without looking at all the others. Most
// threads of a large program sleep, or wait for a futex or a socket, and then cost nothing.
//
//   thread.state = Thread::State::kReady;
//   kernel.index.update(thread);
//
// Whoever changes the state, wait, ticket or signals of a thread must call update(). The scheduler
// does that for the thread that takes a step, and for the watched ones.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "sim/core/time.h"
#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

struct Thread;

enum class ClockKind { kMonotonic, kWall };

bool is_runnable(const Thread& thread);

class ThreadIndex {
 public:
  using Turn = std::pair<bool, uint64_t>;        // false for Thread::runs_first, and the ticket
  using Wakeup = std::pair<Duration, uint64_t>;  // the deadline, and the thread's age
  struct Waiter {
    int address_space = 0;
    Address address = 0;
    uint64_t ticket = 0;

    auto operator<=>(const Waiter&) const = default;
  };
  template <class Key>
  using Threads = std::map<Key, Thread*>;

  // The keys under which one thread is listed.
  struct Entry {
    uint64_t age = 0;  // counts the threads in the order of their creation, from 1
    std::optional<Turn> turn;
    std::optional<uint64_t> watched;
    std::array<std::optional<Wakeup>, 2> wakeups;  // by ClockKind
    std::optional<Waiter> waiter;
  };

  // Also adds a new thread, and removes a finished one.
  void update(Thread& thread);
  // Makes the sleepers whose deadline is `now` or earlier watched, until their next update().
  void watch_due_sleepers(ClockKind clock, Duration now);

  // In the order in which they run by default.
  const Threads<Turn>& runnable() const { return runnable_; }
  // The threads for which the scheduler must look whether anything has changed, the oldest first.
  // They are held, parked, loading or stopped, have a signal, or wait for a condition.
  const Threads<uint64_t>& watched() const { return watched_; }
  // The other threads that have a deadline, the earliest first.
  const Threads<Wakeup>& sleepers(ClockKind clock) const {
    return sleepers_[static_cast<size_t>(clock)];
  }
  const Threads<Waiter>& futex_waiters() const { return futex_waiters_; }

 private:
  uint64_t threads_added_ = 0;
  Threads<Turn> runnable_;
  Threads<uint64_t> watched_;
  std::array<Threads<Wakeup>, 2> sleepers_;
  Threads<Waiter> futex_waiters_;
};

}  // namespace seedbed::guest
