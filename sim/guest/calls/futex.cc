// futex(2), robust futexes and sched_yield(2).
#include "sim/guest/calls/futex.h"

#include <fmt/format.h>
#include <linux/futex.h>

#include <algorithm>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

// The waiters of `key` in the memory of `process`, in the order of their arrival.
std::vector<Thread*> futex_waiters(const Kernel& kernel, const Process& process,
                                   const FutexWait& key) {
  std::vector<Thread*> waiters;
  for (const auto& thread : kernel.threads) {
    const std::optional<FutexWait>& futex = thread->futex;
    if (thread->state == Thread::State::kWaiting && futex && futex->address == key.address &&
        (futex->bits & key.bits) != 0 && thread->process.address_space == process.address_space)
      waiters.push_back(thread.get());
  }
  std::sort(waiters.begin(), waiters.end(),
            [](const Thread* a, const Thread* b) { return a->ticket < b->ticket; });
  return waiters;
}

// Another process may map the same word at any address, but at the same offset in its page. All
// such waiters are woken; those at other words take it for a spurious wake-up.
int64_t wake_other_processes(Kernel& kernel, const Process& process, const FutexWait& key) {
  int64_t woken = 0;
  for (const auto& thread : kernel.threads) {
    const std::optional<FutexWait>& futex = thread->futex;
    if (thread->state != Thread::State::kWaiting || !futex || futex->is_private ||
        thread->process.address_space == process.address_space ||
        futex->address % kPageBytes != key.address % kPageBytes)
      continue;
    kernel.finish_call(*thread, 0);
    ++woken;
  }
  return woken;
}

Outcome wait_for_futex(const Call& call, const FutexWait& key,
                       const std::optional<Deadline>& deadline) {
  if (call.read<uint32_t>(key.address) != static_cast<uint32_t>(call[2])) return -EAGAIN;
  call.thread.futex = key;
  return call.wait({.deadline = deadline,
                    .on_timeout = -ETIMEDOUT,
                    .on_signal = deadline ? Wait::OnSignal::kFail : Wait::OnSignal::kRestart});
}

int64_t requeue_futex(const Call& call, const FutexWait& key) {
  int64_t affected = wake_futex(call.kernel, call.process, key, call.integer(2));
  int64_t left = call.integer(3);
  for (Thread* waiter : futex_waiters(call.kernel, call.process, key)) {
    if (left-- <= 0) break;
    waiter->futex->address = call[4];
    ++affected;
  }
  return affected;
}

Outcome sys_futex(const Call& call) {
  const int operation = call.integer(1) & FUTEX_CMD_MASK;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const FutexWait key{.address = call[0],
                      .bits = has_bits ? static_cast<uint32_t>(call[5]) : FUTEX_BITSET_MATCH_ANY,
                      .is_private = (call[1] & FUTEX_PRIVATE_FLAG) != 0};
  if (key.bits == 0 || key.address % sizeof(uint32_t) != 0) return -EINVAL;
  switch (operation) {
    case FUTEX_WAIT: return wait_for_futex(call, key, call.read_timeout(call[3]));
    case FUTEX_WAIT_BITSET: {
      if (call[3] == 0) return wait_for_futex(call, key, std::nullopt);
      const bool is_wall = (call[1] & FUTEX_CLOCK_REALTIME) != 0;
      return wait_for_futex(call, key,
                            Deadline{call.read_duration(call[3]),
                                     is_wall ? ClockKind::kWall : ClockKind::kMonotonic});
    }
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
      return wake_futex(call.kernel, call.process, key, std::max(call.integer(2), 1));
    case FUTEX_CMP_REQUEUE:
      if (call.read<uint32_t>(key.address) != static_cast<uint32_t>(call[5])) return -EAGAIN;
      return requeue_futex(call, key);
    case FUTEX_REQUEUE: return requeue_futex(call, key);
    default: return call.unsupported(fmt::format("operation {}", operation));
  }
}

Outcome sys_sched_yield(const Call& call) {
  call.kernel.current = nullptr;
  ++call.thread.yields;
  call.thread.ticket = ++call.kernel.next_ticket;
  return call.fruitless(0);
}

Outcome sys_set_robust_list(const Call& call) {
  if (call[1] != sizeof(robust_list_head)) return -EINVAL;
  call.thread.robust_list = call[0];
  return 0;
}

void release_futex(Kernel& kernel, const Thread& owner, Address address) {
  uint32_t word = 0;
  owner.tracee.read(address, &word, sizeof(word));
  const auto holder = static_cast<int>(word & FUTEX_TID_MASK);
  if (holder == owner.id) {
    word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
    owner.tracee.write(address, {reinterpret_cast<const char*>(&word), sizeof(word)});
  }
  // The owner may have ended between its unlock and its wake-up call.
  if (holder == owner.id || holder == 0)
    wake_futex(kernel, owner.process, {address, FUTEX_BITSET_MATCH_ANY}, 1);
}

}  // namespace

void release_robust_futexes(Kernel& kernel, const Thread& thread) {
  if (thread.robust_list == 0) return;
  struct {
    Address next, offset, pending;
  } head{};
  try {
    thread.tracee.read(thread.robust_list, &head, sizeof(head));
    for (int i = 0; i < ROBUST_LIST_LIMIT && head.next != thread.robust_list; ++i) {
      const Address entry = head.next & ~Address{1};  // the bit marks priority inheritance
      release_futex(kernel, thread, entry + head.offset);
      thread.tracee.read(entry, &head.next, sizeof(head.next));
    }
    if (head.pending != 0)
      release_futex(kernel, thread, (head.pending & ~Address{1}) + head.offset);
  } catch (const CallError&) {
    // Linux also stops at a bad address.
  }
}

int64_t wake_futex(Kernel& kernel, const Process& process, const FutexWait& key, int64_t count) {
  int64_t woken = 0;
  for (Thread* waiter : futex_waiters(kernel, process, key)) {
    if (woken >= count) break;
    kernel.finish_call(*waiter, 0);
    ++woken;
  }
  if (!key.is_private) woken += wake_other_processes(kernel, process, key);
  return std::min(woken, count);
}

Family futex_calls() {
  return {{"futex", sys_futex},
          {"set_robust_list", sys_set_robust_list},
          {"sched_yield", sys_sched_yield}};
}

}  // namespace seedbed::guest
