// Sending signals, and waiting for them. sim/os/supervisor/signals.h delivers them.
#include "sim/os/supervisor/signals.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/signalfd.h>

#include "sim/os/supervisor/calls/processes.h"

namespace seedbed::guest {
namespace {

// Signal 0 only asks whether its target exists.
int signal_number(const Call& call, size_t argument) {
  const int number = call.integer(argument);
  if (number < 0 || number >= NSIG) throw CallError{EINVAL};
  return number;
}

Outcome sys_rt_sigaction(const Call& call) {
  const int number = call.integer(0);
  // A trap of the supervisor's makes the kernel forget that SIGTRAP is ignored.
  const bool ignored_traps =
      number == SIGTRAP && is_ignored_explicitly(call.process.actions[number]);
  if (call[1] != 0 && number > 0 && number < NSIG && number != SIGKILL && number != SIGSTOP)
    set_signal_action(call.kernel, call.process, number, call.read<SignalAction>(call[1]));
  if (!ignored_traps || call[2] == 0) return call.pass_to_kernel();
  const int64_t result = call.thread.tracee.execute(call.raw);
  if (result == 0) call.write(call[2], SIG_IGN);
  return result;
}

// Sends a signal if kill(2) permits it, and returns the result of the call.
int64_t send_if_permitted(const Call& call, Process& target, const siginfo_t& info,
                          Thread* thread = nullptr) {
  const Credentials::Ids& from = call.process.credentials.user;
  const Credentials::Ids& to = target.credentials.user;
  const auto owns = [&](uint32_t user) { return user == to.real || user == to.saved; };
  const bool continues_job = info.si_signo == SIGCONT && target.session == call.process.session;
  if (!owns(from.real) && !owns(from.effective) && !continues_job &&
      !call.process.capabilities.has(CAP_KILL))
    return -EPERM;
  send_signal(call.kernel, target, info, thread);
  return 0;
}

Outcome sys_kill(const Call& call) {
  const int64_t target = call.integer(0);
  const siginfo_t info = signal_from(call.process, signal_number(call, 1), SI_USER);
  if (target == kInitProcess && !call.kernel.has_own_init()) {
    Process* const main = call.kernel.process_behind_init();
    if (main != nullptr && info.si_signo != SIGKILL && info.si_signo != SIGSTOP)
      return send_if_permitted(call, *main, info);
    return call.process.capabilities.has(CAP_KILL) ? 0 : -EPERM;
  }
  if (target > 0) return send_if_permitted(call, named_process(call, call.integer(0)), info);
  const int64_t group = target == 0 ? call.process.group : -target;
  int64_t result = -ESRCH;
  for (const auto& process : call.kernel.processes) {
    const bool is_spared = process.get() == &call.process || process->id == kInitProcess;
    if (target == -1 ? is_spared : process->group != group) continue;
    const int64_t sent = send_if_permitted(call, *process, info);
    if (result != 0) result = target == -1 ? 0 : sent;
  }
  return result;
}

// The first two arguments name a process and one of its threads.
int64_t send_to_named_thread(const Call& call, const siginfo_t& info) {
  if (call.integer(0) <= 0 || call.integer(1) <= 0) return -EINVAL;
  Thread* const thread = call.kernel.find_thread(call.integer(1));
  if (thread == nullptr || thread->process.id != call.integer(0)) return -ESRCH;
  return send_if_permitted(call, thread->process, info, thread);
}

Outcome sys_tgkill(const Call& call) {
  return send_to_named_thread(call, signal_from(call.process, signal_number(call, 2), SI_TKILL));
}

Outcome sys_tkill(const Call& call) {
  if (call.integer(0) <= 0) return -EINVAL;
  return sys_tgkill(call.with(named_process(call, call.integer(0)).id, call[0], call[1]));
}

// The arguments are a target's id, a signal and its siginfo_t. A thread may pose as the kernel or
// kill(2) only to itself.
siginfo_t queued_signal(const Call& call) {
  auto info = call.read<siginfo_t>(call[2]);
  info.si_signo = signal_number(call, 1);
  if ((info.si_code >= 0 || info.si_code == SI_TKILL) && call.integer(0) != call.thread.id)
    throw CallError{EPERM};
  return info;
}

Outcome sys_rt_sigqueueinfo(const Call& call) {
  const siginfo_t info = queued_signal(call);
  if (call.integer(0) == 0) return -ESRCH;
  return send_if_permitted(call, named_process(call, call.integer(0)), info);
}

Outcome sys_rt_tgsigqueueinfo(const Call& call) {
  return send_to_named_thread(call, queued_signal(call.with(call[1], call[2], call[3])));
}

Outcome sys_pidfd_send_signal(const Call& call) {
  call.flags(3, 0);
  const Call by_id = call.with(process_of_pidfd(call, call.integer(0)), call[1], call[2]);
  return call[2] == 0 ? sys_kill(by_id) : sys_rt_sigqueueinfo(by_id);
}

Outcome sys_rt_sigpending(const Call& call) {
  call.write(call[0], pending_signals(call.thread) & blocked_signals(call.thread));
  return 0;
}

Outcome sys_rt_sigtimedwait(const Call& call) {
  const auto set = call.read<uint64_t>(call[0]);
  return call.wait({.attempt = [call, set]() -> Outcome {
                      const std::optional<siginfo_t> info = accept_signal(call.thread, set);
                      if (!info) return std::nullopt;
                      call.write(call[1], *info);
                      return info->si_signo;
                    },
                    .deadline = call.read_timeout(call[2]),
                    .on_timeout = -EAGAIN});
}

class SignalDescription final : public Description {
 public:
  int64_t read(Thread& reader, size_t max_bytes, std::string& bytes) override {
    if (max_bytes < sizeof(signalfd_siginfo)) return -EINVAL;
    bytes.clear();
    while (bytes.size() + sizeof(signalfd_siginfo) <= max_bytes) {
      const std::optional<siginfo_t> info = accept_signal(reader, set);
      if (!info) break;
      const signalfd_siginfo record{.ssi_signo = static_cast<uint32_t>(info->si_signo),
                                    .ssi_code = info->si_code,
                                    .ssi_pid = static_cast<uint32_t>(info->si_pid),
                                    .ssi_uid = info->si_uid,
                                    .ssi_status = info->si_status,
                                    .ssi_int = info->si_int,
                                    .ssi_ptr = reinterpret_cast<uint64_t>(info->si_ptr)};
      bytes.append(reinterpret_cast<const char*>(&record), sizeof(record));
    }
    if (bytes.empty()) return -EAGAIN;
    ++reads_;
    return std::ssize(bytes);
  }
  uint32_t events(const Thread& poller) const override {
    return (pending_signals(poller) & set) != 0 ? POLLIN : 0;
  }
  // A signal that is pending after a read is a new one.
  uint64_t wakeups() const override { return reads_; }

  uint64_t set = 0;

 private:
  uint64_t reads_ = 0;
};

Outcome sys_signalfd4(const Call& call) {
  const int flags = call.flags(3, SFD_CLOEXEC | SFD_NONBLOCK);
  const bool is_new = call.integer(0) == -1;
  const auto description =
      is_new ? std::make_shared<SignalDescription>()
             : std::dynamic_pointer_cast<SignalDescription>(call.description(call.integer(0)));
  if (description == nullptr) return -EINVAL;
  description->set = call.read<uint64_t>(call[1]);
  return is_new ? call.install(description, flags) : call.integer(0);
}

}  // namespace

Family signal_calls() {
  return {{"rt_sigaction", sys_rt_sigaction},
          {"kill", sys_kill},
          {"tkill", sys_tkill},
          {"tgkill", sys_tgkill},
          {"rt_sigqueueinfo", sys_rt_sigqueueinfo},
          {"rt_sigpending", sys_rt_sigpending},
          {"rt_sigtimedwait", sys_rt_sigtimedwait},
          {"rt_tgsigqueueinfo", sys_rt_tgsigqueueinfo},
          {"pidfd_send_signal", sys_pidfd_send_signal},
          {"signalfd", [](const Call& c) { return sys_signalfd4(c.with(c[0], c[1], c[2])); }},
          {"signalfd4", sys_signalfd4},
          {"rt_sigsuspend", [](const Call& call) { return call.wait({.mask = call[0]}); }},
          {"pause", [](const Call& call) { return call.wait({}); }}};
}

}  // namespace seedbed::guest
