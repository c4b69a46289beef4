// The lives of threads and processes. On the host every process is a child of the supervisor, and
// the kernel never learns where a thread keeps its id. So no real id or SIGCHLD reaches a program.
#include <fcntl.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "sim/guest/calls/futex.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/signals.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxThreads = 10'000;
constexpr uint64_t kEmulatedCloneFlags =
    CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_VFORK | CLONE_UNTRACED;
constexpr uint64_t kSharedByThreads = CLONE_FILES | CLONE_FS | CLONE_SIGHAND;
constexpr uint64_t kSupportedCloneFlags = kEmulatedCloneFlags | kSharedByThreads | CLONE_VM |
                                          CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS |
                                          CLONE_DETACHED | CSIGNAL;

Process& add_child_process(const Call& call, int id, uint64_t flags) {
  Process& child = *call.kernel.processes.emplace_back(std::make_unique<Process>(call.process));
  child.id = id;
  child.host_id = call.thread.tracee.created();
  child.parent = call.process.id;
  if ((flags & CLONE_VM) == 0) child.address_space = id;
  child.started = call.kernel.now();
  child.parent_thread = call.thread.id;
  child.parent_death_signal = 0;
  child.signals.clear();
  child.alarm.reset();
  child.timers.clear();
  ++child.command->processes;
  return child;
}

// The parent of vfork(2) waits until the child has left its memory.
Outcome wait_for_vfork(const Call& call, int id) {
  return call.wait({.attempt = [call, id]() -> Outcome {
                      const Process* child = call.kernel.find_process(id);
                      if (child != nullptr && !child->status && child->address_space != id)
                        return std::nullopt;
                      return id;
                    },
                    .on_signal = Wait::OnSignal::kGoOn});
}

Outcome sys_clone(const Call& call) {
  const uint64_t flags = call[0] & 0xffffffff;
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  if ((flags & ~kSupportedCloneFlags) != 0 ||
      (flags & kSharedByThreads) != (is_thread ? kSharedByThreads : 0))
    return call.unsupported("unusual flags", EINVAL);
  if (call.kernel.threads.size() >= kMaxThreads) return -EAGAIN;
  SystemCall real{SYS_clone, call.raw.arguments};
  real.arguments[0] = (flags & ~kEmulatedCloneFlags) | (is_thread ? 0 : CLONE_PARENT);
  if (const int64_t result = call.thread.tracee.execute(real); result < 0) return result;

  const int id = call.kernel.next_id++;
  Process& process = is_thread ? call.process : add_child_process(call, id, flags);
  Thread& child = call.kernel.add_thread(process, id, call.thread.tracee.created());
  child.name = call.thread.name;
  child.settings = call.thread.settings;
  child.tracee.wait_for_stop();
  child.tracee.change_registers().set_arguments(call.thread.tracee.registers().call().arguments);
  const Address child_id_at = call[arch::clone_child_tid_argument()];
  if ((flags & CLONE_PARENT_SETTID) != 0) call.write(call[2], id);
  if ((flags & CLONE_CHILD_SETTID) != 0) Call(call.kernel, child, real).write(child_id_at, id);
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.clear_on_exit = child_id_at;
  return (flags & CLONE_VFORK) != 0 ? wait_for_vfork(call, id) : id;
}

Outcome sys_fork(const Call& call) { return sys_clone(call.with(SIGCHLD)); }
Outcome sys_vfork(const Call& call) {
  return sys_clone(call.with(CLONE_VM | CLONE_VFORK | SIGCHLD));
}

Outcome sys_exit_group(const Call& call) {
  call.kernel.end_process(call.process, W_EXITCODE(call.integer(0) & 0xff, 0));
  return 0;
}

Outcome sys_exit(const Call& call) {
  if (call.kernel.threads_of(call.process).size() == 1) return sys_exit_group(call);
  release_robust_futexes(call.kernel, call.thread);
  Tracee& tracee = call.thread.tracee;
  if (const Address id_at = call.thread.clear_on_exit;
      id_at != 0 && !tracee.read_available(id_at, sizeof(int)).empty()) {
    call.write(id_at, 0);
    wake_futex(call.kernel, call.process, {id_at, FUTEX_BITSET_MATCH_ANY, true}, 1);
  }
  // The leader stays stopped until the process ends: the kernel reports its end only then.
  if (tracee.id() != call.process.host_id) {
    do {
      tracee.resume();
    } while (tracee.wait_for_stop().kind != Stop::kEnded);
  }
  call.thread.state = Thread::State::kFinished;
  call.kernel.needs_sweep = true;
  call.kernel.notify_children(call.thread);
  return 0;
}

// Waits for a child that `selector` matches, as in wait4(2). `report` gives the result for one that
// has ended.
Outcome wait_for_child(const Call& call, int selector, int options,
                       const std::function<int64_t(const Process& child)>& report) {
  const auto attempt = [=]() -> Outcome {
    const int group = selector == 0 ? call.process.group : -selector;
    bool has_child = false;
    for (const auto& child : call.kernel.processes) {
      const bool matches = selector == -1 || child->id == selector || child->group == group;
      if (child->parent != call.process.id || !matches) continue;
      has_child = true;
      if (!child->status) continue;
      const int64_t result = report(*child);
      if ((options & WNOWAIT) == 0) child->parent = 1;
      call.kernel.needs_sweep = true;
      return result;
    }
    return has_child ? std::nullopt : Outcome(-ECHILD);
  };
  const bool waits = (options & WNOHANG) == 0;
  return call.wait({.attempt = attempt,
                    .deadline = waits ? std::nullopt : std::optional(call.kernel.after({})),
                    .on_signal = Wait::OnSignal::kRestart});
}

Outcome sys_wait4(const Call& call) {
  return wait_for_child(call, call.integer(0), call.integer(2), [call](const Process& child) {
    call.write(call[1], *child.status);
    call.write(call[3], rusage{});
    return child.id;
  });
}

Outcome sys_waitid(const Call& call) {
  const int kind = call.integer(0);
  if (kind != P_ALL && kind != P_PID && kind != P_PGID) return -EINVAL;
  const int selector = kind == P_ALL ? -1 : kind == P_PID ? call.integer(1) : -call.integer(1);
  call.write(call[2], siginfo_t{});
  return wait_for_child(call, selector, call.integer(3), [call](const Process& child) {
    call.write(call[2], signal_of_end(child));
    call.write(call[4], rusage{});
    return 0;
  });
}

Outcome sys_set_tid_address(const Call& call) {
  call.thread.clear_on_exit = call[0];
  return call.thread.id;
}

// The process whose id is the first argument; 0 stands for the caller.
Process& named_process(const Call& call) {
  Process* const process =
      call.integer(0) == 0 ? &call.process : call.kernel.find_process(call.integer(0));
  if (process == nullptr) throw CallError{ESRCH};
  return *process;
}

Outcome sys_setpgid(const Call& call) {
  if (call.integer(1) < 0) return -EINVAL;
  Process& process = named_process(call);
  process.group = call.integer(1) == 0 ? process.id : call.integer(1);
  return 0;
}

Outcome sys_setsid(const Call& call) {
  if (call.process.group == call.process.id) return -EPERM;
  return call.process.session = call.process.group = call.process.id;
}

}  // namespace

Family process_calls() {
  return {{"clone", sys_clone},
          {"fork", sys_fork},
          {"vfork", sys_vfork},
          {"exit", sys_exit},
          {"exit_group", sys_exit_group},
          {"wait4", sys_wait4},
          {"waitid", sys_waitid},
          {"set_tid_address", sys_set_tid_address},
          {"setpgid", sys_setpgid},
          {"setsid", sys_setsid},
          {"gettid", [](const Call& call) -> Outcome { return call.thread.id; }},
          {"getpid", [](const Call& call) -> Outcome { return call.process.id; }},
          {"getppid", [](const Call& call) -> Outcome { return call.process.parent; }},
          {"getpgrp", [](const Call& call) -> Outcome { return call.process.group; }},
          {"getpgid", [](const Call& call) -> Outcome { return named_process(call).group; }},
          {"getsid", [](const Call& call) -> Outcome { return named_process(call).session; }}};
}

}  // namespace seedbed::guest
