// futex(2) and sched_yield(2).
#include "sim/os/supervisor/calls/futex.h"

#include <fmt/format.h>
#include <linux/futex.h>

#include <algorithm>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed::guest {
namespace {

// The first `count` waiters of `key` in the memory of `process`, in the order of their arrival.
std::vector<Thread*> futex_waiters(const Kernel& kernel, const Process& process,
                                   const FutexWait& key, int64_t count) {
  const auto& all = kernel.index.futex_waiters();
  const auto end = all.lower_bound({process.address_space, key.address + 1, 0});
  std::vector<Thread*> waiters;
  for (auto entry = all.lower_bound({process.address_space, key.address, 0});
       entry != end && std::ssize(waiters) < count; ++entry) {
    if ((entry->second->futex->bits & key.bits) != 0) waiters.push_back(entry->second);
  }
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
  for (Thread* waiter : futex_waiters(call.kernel, call.process, key, call.integer(3))) {
    waiter->futex->address = call[4];
    call.kernel.index.update(*waiter);
    ++affected;
  }
  return affected;
}

uint32_t apply_futex_operation(const Call& call, uint32_t operation, uint32_t word,
                               uint32_t operand) {
  if ((operation & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << (operand % 32);
  switch (operation & ~FUTEX_OP_OPARG_SHIFT) {
    case FUTEX_OP_SET: return operand;
    case FUTEX_OP_ADD: return word + operand;
    case FUTEX_OP_OR: return word | operand;
    case FUTEX_OP_ANDN: return word & ~operand;
    case FUTEX_OP_XOR: return word ^ operand;
    default: call.refuse("an unknown FUTEX_OP", ENOSYS);
  }
}

bool compare_futex(const Call& call, uint32_t comparison, int32_t word, int32_t operand) {
  switch (comparison) {
    case FUTEX_OP_CMP_EQ: return word == operand;
    case FUTEX_OP_CMP_NE: return word != operand;
    case FUTEX_OP_CMP_LT: return word < operand;
    case FUTEX_OP_CMP_LE: return word <= operand;
    case FUTEX_OP_CMP_GT: return word > operand;
    case FUTEX_OP_CMP_GE: return word >= operand;
    default: call.refuse("an unknown FUTEX_OP_CMP", ENOSYS);
  }
}

// The last argument has an operation and a comparison of 4 bits, and their signed operands of 12.
int64_t change_and_wake_futex(const Call& call, FutexWait key) {
  const auto code = static_cast<uint32_t>(call[5]);
  const auto word = call.read<int32_t>(call[4]);
  call.write(call[4],
             apply_futex_operation(call, code >> 28, word, static_cast<int32_t>(code << 8) >> 20));
  const bool wakes_both =
      compare_futex(call, code >> 24 & 15, word, static_cast<int32_t>(code << 20) >> 20);
  const int64_t woken = wake_futex(call.kernel, call.process, key, std::max(call.integer(2), 1));
  if (!wakes_both) return woken;
  key.address = call[4];
  return woken + wake_futex(call.kernel, call.process, key, std::max(call.integer(3), 1));
}

// Returns true if `thread` held the mutex whose word is at `address`.
bool abandon_futex(Kernel& kernel, const Thread& thread, Address address) {
  uint32_t word = 0;
  thread.tracee.read(address, &word, sizeof(word));
  const bool is_owner = static_cast<int>(word & FUTEX_TID_MASK) == thread.id;
  if (is_owner) {
    word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
    thread.tracee.write(address, {reinterpret_cast<const char*>(&word), sizeof(word)});
  }
  // The thread may also have ended between unlocking and waking.
  if (is_owner || word == 0)
    wake_futex(kernel, thread.process, {address, FUTEX_BITSET_MATCH_ANY, false}, 1);
  return is_owner;
}

// The woken thread may have to compile the loop that the caller is about to run.
int64_t wake_by_call(const Call& call, const FutexWait& key) {
  const int64_t woken = wake_futex(call.kernel, call.process, key, std::max(call.integer(2), 1));
  if (woken == 0) return woken;
  std::optional<bool>& is_needed = call.process.has_unnamed_compilers;
  if (!is_needed)
    is_needed = uses_runtime(call.thread.tracee.id(), &KnownRuntime::has_unnamed_compilers);
  call.thread.gives_way = *is_needed;
  return woken;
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
    case FUTEX_WAKE_BITSET: return wake_by_call(call, key);
    case FUTEX_CMP_REQUEUE:
      if (call.read<uint32_t>(key.address) != static_cast<uint32_t>(call[5])) return -EAGAIN;
      return requeue_futex(call, key);
    case FUTEX_WAKE_OP: return change_and_wake_futex(call, key);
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

}  // namespace

int64_t wake_futex(Kernel& kernel, const Process& process, const FutexWait& key, int64_t count) {
  int64_t woken = 0;
  for (Thread* waiter : futex_waiters(kernel, process, key, count)) {
    kernel.finish_call(*waiter, 0);
    ++woken;
  }
  if (!key.is_private && kernel.processes.size() > 1)
    woken += wake_other_processes(kernel, process, key);
  return std::min(woken, count);
}

bool release_robust_futexes(Kernel& kernel, const Thread& thread) {
  constexpr Address kPointerBits = ~Address{1};  // the lowest bit marks priority inheritance
  const Address list = thread.tracee.robust_list();
  if (list == 0) return false;
  bool held_any = false;
  try {
    robust_list_head head{};
    thread.tracee.read(list, &head, sizeof(head));
    auto entry = reinterpret_cast<Address>(head.list.next);
    for (int i = 0; i < ROBUST_LIST_LIMIT && (entry &= kPointerBits) != list; ++i) {
      held_any |= abandon_futex(kernel, thread, entry + head.futex_offset);
      thread.tracee.read(entry, &entry, sizeof(entry));
    }
    if (const Address pending = reinterpret_cast<Address>(head.list_op_pending) & kPointerBits) {
      held_any |= abandon_futex(kernel, thread, pending + head.futex_offset);
      // The kernel walks the list too, and could take another owner's id for this thread's.
      thread.tracee.write(list + offsetof(robust_list_head, list_op_pending),
                          std::string(sizeof(Address), '\0'));
    }
  } catch (const CallError&) {
    // As in Linux, a broken list ends the walk.
  }
  return held_any;
}

Family futex_calls() { return {{"futex", sys_futex}, {"sched_yield", sys_sched_yield}}; }

}  // namespace seedbed::guest
