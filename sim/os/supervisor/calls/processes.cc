// The lives of threads and processes. On the host every process is a child of the supervisor, and
// the kernel never learns where a thread keeps its id. So no real id or SIGCHLD reaches a program.
#include "sim/os/supervisor/calls/processes.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "sim/os/supervisor/calls/futex.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/stalls/breakpoints.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxLineageBytes = 60;
constexpr uint64_t kClonePidfd = 0x1000;
constexpr uint64_t kEmulatedCloneFlags = CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                                         CLONE_CHILD_CLEARTID | CLONE_VFORK | CLONE_UNTRACED |
                                         kClonePidfd;
constexpr uint64_t kSharedByThreads = CLONE_FILES | CLONE_FS | CLONE_SIGHAND;
constexpr uint64_t kSupportedCloneFlags = kEmulatedCloneFlags | kSharedByThreads | CLONE_VM |
                                          CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS |
                                          CLONE_DETACHED | CSIGNAL;

Process& add_child_process(const Call& call, int id, uint64_t flags) {
  Process& child = *call.kernel.processes.emplace_back(std::make_unique<Process>(call.process));
  child.id = id;
  child.host_id = call.thread.tracee.created();
  child.parent = call.process.id;
  if ((flags & CLONE_VM) == 0) {
    child.address_space = id;
    child.breakpoints = std::make_shared<Breakpoints>(*child.breakpoints);
  }
  child.signals.clear();
  child.alarm.reset();
  child.timers.clear();
  child.io_contexts.clear();
  child.started = call.kernel.now();
  child.parent_thread = call.thread.id;
  child.parent_death_signal = 0;
  child.exit_signal = static_cast<int>(flags & CSIGNAL);
  child.has_own_image = child.is_subreaper = false;
  child.job_status.reset();
  ++child.command->processes;
  return child;
}

SchedulingSettings inherited_scheduling(SchedulingSettings settings) {
  if (!settings.resets_on_fork) return settings;
  if (settings.priority > 0) settings.policy = SCHED_OTHER;
  settings.priority = 0;
  settings.nice = std::max(settings.nice, 0);
  settings.resets_on_fork = false;
  return settings;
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

// RLIMIT_NPROC counts the threads of the caller's real user, and that user's zombies.
bool is_at_process_limit(const Call& call) {
  const rlim_t limit = call.process.limits[RLIMIT_NPROC].rlim_cur;
  const uint32_t user = call.process.credentials.user.real;
  if (limit == RLIM_INFINITY || user == 0 || call.process.capabilities.has(CAP_SYS_RESOURCE))
    return false;
  rlim_t count = 0;
  for (const auto& process : call.kernel.processes) {
    if (process->credentials.user.real != user) continue;
    const bool is_zombie = process->status && process->parent != call.kernel.outside_parent();
    count += is_zombie ? 1 : call.kernel.threads_of(*process).size();
  }
  return count >= limit;
}

bool may_create_thread(const Kernel& kernel) {
  return kernel.observer == nullptr || kernel.observer->allows_new_thread();
}

Outcome wait_to_create_thread(const Call& call) {
  return call.wait({.attempt =
                        [&kernel = call.kernel] {
                          return may_create_thread(kernel) ? Outcome(kRestartCall) : std::nullopt;
                        },
                    .on_signal = Wait::OnSignal::kGoOn});
}

Outcome sys_clone(const Call& call) {
  const uint64_t flags = call[0] & 0xffffffff;
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  if ((flags & ~kSupportedCloneFlags) != 0 || (flags & CSIGNAL) >= NSIG ||
      (flags & kSharedByThreads) != (is_thread ? kSharedByThreads : 0))
    return call.unsupported("unusual flags", EINVAL);
  if (call.kernel.threads.size() >= kMaxThreads || is_at_process_limit(call)) return -EAGAIN;
  if (is_thread && !may_create_thread(call.kernel)) return wait_to_create_thread(call);
  if ((flags & kClonePidfd) != 0) {
    if (is_thread || (flags & CLONE_PARENT_SETTID) != 0) return -EINVAL;
    call.free_descriptor();
  }
  SystemCall real{SYS_clone, call.raw.arguments};
  real.arguments[0] = (flags & ~kEmulatedCloneFlags) | (is_thread ? 0 : CLONE_PARENT);
  if (const int64_t result = call.thread.tracee.execute(real); result < 0) return result;

  const int id = call.kernel.next_id++;
  Process& process = is_thread ? call.process : add_child_process(call, id, flags);
  Thread& child = call.kernel.add_thread(process, id, call.thread.tracee.created());
  child.name = call.thread.name;
  child.lineage = call.thread.lineage + "." + std::to_string(++call.thread.children);
  if (child.lineage.size() > kMaxLineageBytes) child.lineage = std::to_string(id);
  child.last_call = "its start";
  process.breakpoints->is_shared |= is_thread;
  child.scheduling = inherited_scheduling(call.thread.scheduling);
  child.tracee.wait_for_stop();
  child.tracee.change_registers().set_arguments(call.thread.tracee.registers().call().arguments);
  const Address child_id_at = call[arch::clone_child_tid_argument()];
  if ((flags & CLONE_PARENT_SETTID) != 0) call.write(call[2], id);
  if ((flags & kClonePidfd) != 0) call.write(call[2], static_cast<int>(install_pidfd(call, id, 0)));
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
  const Thread* const heir = call.kernel.sibling_of(call.thread);
  if (heir == nullptr) return sys_exit_group(call);
  Tracee& tracee = call.thread.tracee;
  release_robust_futexes(call.kernel, call.thread);
  if (call.thread.id == call.process.id) call.process.name = call.thread.name;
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
  call.kernel.finish_thread(call.thread);
  for (const auto& child : call.kernel.processes) {
    if (child->parent_thread != call.thread.id) continue;
    child->parent_thread = heir->id;
    send_signal(call.kernel, *child,
                signal_from(call.process, child->parent_death_signal, SI_USER));
  }
  return 0;
}

Outcome sys_set_tid_address(const Call& call) {
  call.thread.clear_on_exit = call[0];
  return call.thread.id;
}

Outcome sys_setpgid(const Call& call) {
  if (call.integer(1) < 0) return -EINVAL;
  Process& process = named_process(call, call.integer(0));
  if (&process != &call.process && process.parent != call.process.id) return -ESRCH;
  if (process.session != call.process.session) return -EPERM;
  if (&process != &call.process && process.has_own_image) return -EACCES;
  const int group = call.integer(1) == 0 ? process.id : call.integer(1);
  const auto is_member = [&](const auto& other) {
    return other->group == group && other->session == process.session;
  };
  const auto& all = call.kernel.processes;
  if (group != process.id && std::none_of(all.begin(), all.end(), is_member)) return -EPERM;
  // A command leads its session here, but would not if a shell had started it.
  if (process.session == process.id && process.id != process.command->first_process) return -EPERM;
  process.group = group;
  return 0;
}

Outcome sys_setsid(const Call& call) {
  if (call.process.group == call.process.id) return -EPERM;
  return call.process.session = call.process.group = call.process.id;
}

}  // namespace

Process& named_process(const Call& call, int id) {
  if (id == 0) return call.process;
  if (Process* const process = call.kernel.find_process(id)) return *process;
  if (Thread* const thread = call.kernel.find_thread(id)) return thread->process;
  throw CallError{ESRCH};
}

Family process_calls() {
  return {{"clone", sys_clone},
          {"fork", sys_fork},
          {"vfork", sys_vfork},
          {"exit", sys_exit},
          {"exit_group", sys_exit_group},
          {"set_tid_address", sys_set_tid_address},
          {"setpgid", sys_setpgid},
          {"setsid", sys_setsid},
          {"gettid", [](const Call& call) -> Outcome { return call.thread.id; }},
          {"getpid", [](const Call& call) -> Outcome { return call.process.id; }},
          {"getppid", [](const Call& call) -> Outcome { return call.process.parent; }},
          {"getpgrp", [](const Call& call) -> Outcome { return call.process.group; }},
          {"getpgid",
           [](const Call& call) -> Outcome { return named_process(call, call.integer(0)).group; }},
          {"getsid", [](const Call& call) -> Outcome {
             return named_process(call, call.integer(0)).session;
           }}};
}

}  // namespace seedbed::guest
