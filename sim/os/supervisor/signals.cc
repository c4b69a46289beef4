#include "sim/os/supervisor/signals.h"

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace seedbed::guest {
namespace {

constexpr int kFirstRealTimeSignal = 32;
constexpr size_t kMaxPendingSignals = 1024;
constexpr uint64_t kIgnoredByDefault =
    signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
constexpr uint64_t kStopSignals =
    signal_bit(SIGSTOP) | signal_bit(SIGTSTP) | signal_bit(SIGTTIN) | signal_bit(SIGTTOU);

// True if the signal `number` is in `set`, and has its default action.
bool has_default_in(uint64_t set, const Process& process, int number) {
  return process.actions[number].handler == 0 && (set & signal_bit(number)) != 0;
}

// pid_namespaces(7): process 1 gets only the signals that it handles or waits for.
bool is_fatal(const Process& process, int number) {
  if (process.id == kInitProcess) return number == SIGKILL;
  return has_default_in(~(kIgnoredByDefault | kStopSignals), process, number);
}

void discard_signals(const Kernel& kernel, Process& process, uint64_t set) {
  const auto is_in_set = [&](const siginfo_t& info) {
    return (set & signal_bit(info.si_signo)) != 0;
  };
  std::erase_if(process.signals, is_in_set);
  for (Thread* thread : kernel.threads_of(process)) std::erase_if(thread->signals, is_in_set);
}

// No shell could continue an orphaned group, so only SIGSTOP stops its members.
bool is_orphaned_group(const Kernel& kernel, int group) {
  return std::none_of(kernel.processes.begin(), kernel.processes.end(), [&](const auto& member) {
    const Process* const parent = kernel.find_process(member->parent);
    return member->group == group && !member->status && parent != nullptr &&
           parent->group != group && parent->session == member->session;
  });
}

void update_index(Kernel& kernel, const Process& process) {
  for (Thread* thread : kernel.threads_of(process)) kernel.index.update(*thread);
}

// Stops or continues `process`, and tells its parent. `status` is as wait(2) reports it.
void change_job_status(Kernel& kernel, Process& process, int status) {
  const bool stops = status != kContinuedStatus;
  if (process.is_stopped == stops) return;
  process.is_stopped = stops;
  process.job_status = status;
  update_index(kernel, process);
  Process* const parent = kernel.find_process(process.parent);
  if (parent != nullptr && (parent->actions[SIGCHLD].flags & SA_NOCLDSTOP) == 0)
    send_signal(kernel, *parent, signal_of_child(process, status));
}

uint64_t signals_blocked_now(const Thread& thread) {
  if (thread.state != Thread::State::kWaiting || thread.wait.mask == 0)
    return blocked_signals(thread);
  uint64_t mask = 0;
  thread.tracee.read(thread.wait.mask, &mask, sizeof(mask));
  return mask;
}

// Ends the wait of `thread`, so that it runs the handler of a signal that has been raised.
void interrupt_wait(Kernel& kernel, Thread& thread, const SignalAction& action) {
  const Wait wait = thread.wait;
  const SystemCall call = thread.tracee.registers().call();
  const Outcome partial = wait.interrupted ? wait.interrupted() : std::nullopt;
  if (wait.mask != 0) {
    thread.tracee.interrupt_call_with_mask(wait.mask);
    const Registers interrupted = thread.tracee.registers();
    kernel.finish_call(thread, -EINTR);
    thread.tracee.change_registers() = interrupted;
    return;
  }
  kernel.finish_call(thread, partial.value_or(-EINTR));
  if (!partial && wait.on_signal == Wait::OnSignal::kRestart && (action.flags & SA_RESTART) != 0)
    thread.tracee.change_registers().repeat_call(call);
}

void run_handler(Kernel& kernel, Thread& thread, const siginfo_t& info) {
  SignalAction& action = thread.process.actions[info.si_signo];
  thread.raised = info;
  syscall(SYS_tgkill, thread.process.host_id, thread.tracee.id(), info.si_signo);
  if (thread.state == Thread::State::kWaiting) interrupt_wait(kernel, thread, action);
  if (thread.state == Thread::State::kAtCall)
    thread.tracee.change_registers().repeat_call(thread.tracee.registers().call());
  thread.state = Thread::State::kReady;
  thread.spin.interrupt();
  if ((action.flags & SA_RESETHAND) != 0) action = {};
}

}  // namespace

bool is_ignored_explicitly(const SignalAction& action) { return action.handler == 1; }
bool has_handler(const SignalAction& action) { return action.handler > 1; }

uint64_t blocked_signals(const Thread& thread) {
  if (!thread.blocked) thread.blocked = thread.tracee.signal_mask();
  return *thread.blocked;
}

siginfo_t signal_from(const Process& sender, int number, int code) {
  siginfo_t info{};
  info.si_signo = number;
  info.si_code = code;
  info.si_pid = sender.id;
  info.si_uid = sender.credentials.user.real;
  return info;
}

siginfo_t signal_of_child(const Process& child, int status) {
  const auto with = [&](int code, int value) {
    siginfo_t info = signal_from(child, SIGCHLD, code);
    info.si_status = value;
    return info;
  };
  if (status == kContinuedStatus) return with(CLD_CONTINUED, SIGCONT);
  if (WIFSTOPPED(status)) return with(CLD_STOPPED, WSTOPSIG(status));
  if (WIFEXITED(status)) return with(CLD_EXITED, WEXITSTATUS(status));
  return with(CLD_KILLED, WTERMSIG(status));
}

void set_signal_action(Kernel& kernel, Process& process, int number, const SignalAction& action) {
  process.actions[number] = action;
  if (is_ignored_explicitly(action) || has_default_in(kIgnoredByDefault, process, number))
    discard_signals(kernel, process, signal_bit(number));
}

void send_signal(Kernel& kernel, Process& process, const siginfo_t& info, Thread* thread) {
  const int number = info.si_signo;
  if (process.status || number == 0) return;
  const bool is_from_inside = info.si_pid != 0;
  if (process.id == kInitProcess && is_from_inside && (number == SIGKILL || number == SIGSTOP))
    return;
  if ((kStopSignals & signal_bit(number)) != 0)
    discard_signals(kernel, process, signal_bit(SIGCONT));
  if (number == SIGSTOP) return change_job_status(kernel, process, W_STOPCODE(SIGSTOP));
  if (number == SIGCONT) {
    discard_signals(kernel, process, kStopSignals);
    change_job_status(kernel, process, kContinuedStatus);
  }
  if (is_fatal(process, number) && (!process.is_stopped || number == SIGKILL)) {
    for (const Thread* taker :
         thread == nullptr ? kernel.threads_of(process) : std::vector{thread}) {
      if ((blocked_signals(*taker) & signal_bit(number)) == 0)
        return kernel.end_process(process, number);
    }
  }
  std::vector<siginfo_t>& pending = thread == nullptr ? process.signals : thread->signals;
  const bool merges = number < kFirstRealTimeSignal &&
                      std::any_of(pending.begin(), pending.end(),
                                  [&](const siginfo_t& one) { return one.si_signo == number; });
  if (!merges && pending.size() < kMaxPendingSignals) pending.push_back(info);
  thread == nullptr ? update_index(kernel, process) : kernel.index.update(*thread);
}

uint64_t pending_signals(const Thread& thread) {
  uint64_t pending = 0;
  for (const siginfo_t& info : thread.signals) pending |= signal_bit(info.si_signo);
  for (const siginfo_t& info : thread.process.signals) pending |= signal_bit(info.si_signo);
  return pending;
}

std::optional<siginfo_t> accept_signal(Thread& thread, uint64_t set) {
  for (std::vector<siginfo_t>* pending : {&thread.signals, &thread.process.signals}) {
    // The lowest number comes first, and of equal ones the oldest.
    auto found = pending->end();
    for (auto one = pending->begin(); one != pending->end(); ++one) {
      if ((set & signal_bit(one->si_signo)) == 0) continue;
      if (found == pending->end() || one->si_signo < found->si_signo) found = one;
    }
    if (found == pending->end()) continue;
    const siginfo_t info = *found;
    pending->erase(found);
    return info;
  }
  return std::nullopt;
}

void deliver_signal(Kernel& kernel, Thread& thread) {
  if (thread.signals.empty() && thread.process.signals.empty()) return;
  if (thread.raised || thread.held_until || thread.process.is_stopped ||
      thread.state == Thread::State::kFinished)
    return;
  if (thread.state == Thread::State::kWaiting && thread.wait.on_signal == Wait::OnSignal::kGoOn)
    return;
  while (const auto info = accept_signal(thread, ~signals_blocked_now(thread))) {
    if (is_fatal(thread.process, info->si_signo))
      return kernel.end_process(thread.process, info->si_signo);
    if (has_handler(thread.process.actions[info->si_signo]))
      return run_handler(kernel, thread, *info);
    if (has_default_in(kStopSignals, thread.process, info->si_signo) &&
        !is_orphaned_group(kernel, thread.process.group))
      return change_job_status(kernel, thread.process, W_STOPCODE(info->si_signo));
  }
}

}  // namespace seedbed::guest
