// Sending signals, and waiting for them. sim/guest/signals.h delivers them.
#include "sim/guest/signals.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/signalfd.h>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

// Signal 0 only asks whether its target exists.
int signal_number(const Call& call, size_t argument) {
  const int number = call.integer(argument);
  if (number < 0 || number >= NSIG) throw CallError{EINVAL};
  if (number == SIGSTOP) call.unsupported("SIGSTOP");
  return number;
}

void discard_signal(const Call& call, int number) {
  const auto matches = [&](const siginfo_t& info) { return info.si_signo == number; };
  std::erase_if(call.process.signals, matches);
  for (Thread* thread : call.kernel.threads_of(call.process))
    std::erase_if(thread->signals, matches);
}

Outcome sys_rt_sigaction(const Call& call) {
  const int number = call.integer(0);
  if (call[1] != 0 && number > 0 && number < NSIG && number != SIGKILL && number != SIGSTOP) {
    call.process.actions[number] = call.read<SignalAction>(call[1]);
    if (is_ignored_explicitly(call.process.actions[number])) discard_signal(call, number);
  }
  return call.pass_to_kernel();
}

Outcome sys_kill(const Call& call) {
  const int target = call.integer(0);
  const int number = signal_number(call, 1);
  const int group = target == 0 ? call.process.group : -target;
  const siginfo_t info = signal_from(call.process, number, SI_USER);
  bool found = false;
  for (const auto& process : call.kernel.processes) {
    const bool matches = target == -1 ? process.get() != &call.process
                                      : process->id == target || process->group == group;
    if (matches && number != 0) send_signal(call.kernel, *process, info);
    found |= matches;
  }
  return found ? 0 : -ESRCH;
}

Outcome sys_tkill(const Call& call) {
  const int number = signal_number(call, 1);
  Thread* const thread = call.kernel.find_thread(call.integer(0));
  if (thread == nullptr) return -ESRCH;
  if (number != 0)
    send_signal(call.kernel, thread->process, signal_from(call.process, number, SI_TKILL), thread);
  return 0;
}

Outcome sys_tgkill(const Call& call) { return sys_tkill(call.with(call[1], call[2])); }

Outcome sys_rt_sigqueueinfo(const Call& call) {
  auto info = call.read<siginfo_t>(call[2]);
  info.si_signo = signal_number(call, 1);
  Process* const process = call.kernel.find_process(call.integer(0));
  if (process == nullptr) return -ESRCH;
  if (info.si_signo != 0) send_signal(call.kernel, *process, info);
  return 0;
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
    const std::optional<siginfo_t> info = accept_signal(reader, set);
    if (!info) return -EAGAIN;
    const signalfd_siginfo record{.ssi_signo = static_cast<uint32_t>(info->si_signo),
                                  .ssi_code = info->si_code,
                                  .ssi_pid = static_cast<uint32_t>(info->si_pid),
                                  .ssi_uid = info->si_uid,
                                  .ssi_status = info->si_status,
                                  .ssi_int = info->si_int};
    bytes.assign(reinterpret_cast<const char*>(&record), sizeof(record));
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
  const bool is_new = call.integer(0) == -1;
  const auto description =
      is_new ? std::make_shared<SignalDescription>()
             : std::dynamic_pointer_cast<SignalDescription>(call.description(call.integer(0)));
  if (description == nullptr) return -EINVAL;
  description->set = call.read<uint64_t>(call[1]);
  return is_new ? call.install(description, call.flags(3, SFD_CLOEXEC | SFD_NONBLOCK))
                : call.integer(0);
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
          {"signalfd4", sys_signalfd4},
          {"rt_sigsuspend", [](const Call& call) { return call.wait({.mask = call[0]}); }},
          {"pause", [](const Call& call) { return call.wait({}); }}};
}

}  // namespace seedbed::guest
