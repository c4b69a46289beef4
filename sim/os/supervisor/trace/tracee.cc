#include "sim/os/supervisor/trace/tracee.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "sim/os/process/child.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/usage_clock.h"
#include "sim/os/supervisor/trace/affinity.h"
#include "sim/os/supervisor/trace/host_memory.h"

namespace seedbed::guest {
namespace {

// No call that the supervisor hands to the kernel waits for anything but the disk or a processor,
// and neither counts.
constexpr std::chrono::seconds kMaxTimeInKernel{20};

// The kernel's internal results ERESTARTSYS to ERESTART_RESTARTBLOCK.
bool asks_for_restart(int64_t result) { return result <= -512 && result >= -516; }

// The errors of other calls, such as ENOMEM of msync(2), may be the program's mistake.
void note_refusal_of_host(const SystemCall& call, int64_t result) {
  const bool takes_resources =
      call.number == SYS_clone || call.number == SYS_execve || call.number == SYS_openat;
  if (takes_resources && result < 0) note_host_error(static_cast<int>(-result));
}

[[noreturn]] void fail_as_killed() {
  note_shortage(Shortage::kKilled);
  throw failure_after(host_shortage());
}

Stop stop_from(int status) {
  if (!WIFSTOPPED(status)) return {Stop::kEnded, status};
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP: return {Stop::kCall};
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: return {Stop::kNewThread};
    case PTRACE_EVENT_EXEC: return {Stop::kNewImage};
    case PTRACE_EVENT_STOP: return {Stop::kInterrupted};
    default: break;
  }
  if (WSTOPSIG(status) == (SIGTRAP | 0x80)) return {Stop::kCallBoundary};
  return {Stop::kSignal, WSTOPSIG(status)};
}

}  // namespace

void Tracee::proceed(int request, int signal) {
  if (std::exchange(registers_changed_, false)) registers_.store(id_);
  const bool executes_call = at_call_entry_ && registers_.call().number >= 0;
  mask_at_resumption_ = signal == 0 && !executes_call ? mask_ : std::nullopt;
  mask_.reset();
  trusts_mask_ = false;
  at_call_entry_ = false;
  is_running_ = request != PTRACE_DETACH;  // a debugger gets the thread stopped
  follow_supervisor(id_, &processor_);
  syscall(SYS_ptrace, request, id_, 0L, static_cast<long>(signal));
}

void Tracee::resume(int signal) { proceed(PTRACE_CONT, signal); }
void Tracee::resume_to_boundary() { proceed(PTRACE_SYSCALL, 0); }
void Tracee::step_instruction(int signal) { proceed(PTRACE_SINGLESTEP, signal); }
void Tracee::interrupt() const { ptrace(PTRACE_INTERRUPT, id_, nullptr, nullptr); }

void Tracee::detach_stopped(pid_t process) {
  if (at_call_entry_ && registers_.call().number >= 0) finish_call(-EINTR);
  // A signal to the process would be taken by one thread, and the others could run meanwhile.
  syscall(SYS_tgkill, process, id_, SIGSTOP);
  proceed(PTRACE_DETACH, 0);
}

Stop Tracee::wait_with(int options) {
  int status = 0;
  const pid_t stopped = waitpid(id_, &status, __WALL | options);
  if (stopped == 0 || (stopped < 0 && errno == EINTR)) return {};
  is_running_ = false;
  return stopped < 0 ? Stop{Stop::kEnded, SIGKILL} : stop_from(status);
}

Stop Tracee::wait() {
  const Stop stop = wait_with(0);
  if (stop.kind != Stop::kStillRunning && stop.kind != Stop::kEnded) registers_.load(id_);
  // The supervisor reaps what it kills, and a program's signals never come as SIGKILL.
  if (stop.kind == Stop::kEnded && stop.value == SIGKILL) note_shortage(Shortage::kKilled);
  at_call_entry_ = stop.kind == Stop::kCall;
  return stop;
}

Stop Tracee::wait_for_stop() {
  for (UsageClock clock;;) {
    if (const Stop stop = wait(); stop.kind != Stop::kStillRunning) return stop;
    if (clock.is_due()) clock.add({.is_asleep = state_of_thread(id_) == 'S'});
    if (clock.used() > kMaxTimeInKernel) {
      throw ChildFailure(
          fmt::format("hung for {} s in a system call of the host", kMaxTimeInKernel.count()));
    }
  }
}

void Tracee::reap(pid_t id) {
  for (Tracee dying(id); dying.wait_with(0).kind != Stop::kEnded;) {
  }
}

bool Tracee::try_reap(pid_t id) { return Tracee(id).wait_with(WNOHANG).kind == Stop::kEnded; }

Registers& Tracee::change_registers() {
  registers_changed_ = true;
  return registers_;
}

int Tracee::begin_call(const SystemCall& call) {
  const bool replaces = at_call_entry_;
  if (replaces) {
    change_registers().replace_call(call);
  } else {
    change_registers().repeat_call(call);
  }
  proceed(PTRACE_SYSCALL, 0);
  return replaces ? 1 : 2;
}

Registers Tracee::run_to_exit(int boundaries) {
  for (;; proceed(PTRACE_SYSCALL, 0)) {
    const Stop stop = wait_for_stop();
    if (stop.kind == Stop::kEnded) fail_as_killed();
    if (stop.kind == Stop::kCallBoundary && --boundaries == 0) return registers_;
    if (stop.kind == Stop::kNewThread) {
      unsigned long id = 0;
      ptrace(PTRACE_GETEVENTMSG, id_, nullptr, &id);
      created_ = static_cast<pid_t>(id);
    }
  }
}

int64_t Tracee::execute(const SystemCall& call) {
  const Registers before = registers_;
  for (;;) {
    const int64_t result = run_to_exit(begin_call(call)).result();
    change_registers() = before;
    note_refusal_of_host(call, result);
    // An interrupt() that came too late can still abort the next call.
    if (!asks_for_restart(result)) return result;
  }
}

int64_t Tracee::execute_execve(const SystemCall& call, pid_t leader,
                               std::span<const pid_t> siblings) {
  const Registers before = registers_;
  int boundaries = begin_call(call);
  // execve waits until the tracer has reaped the other threads, and then takes the leader's id.
  const bool is_alone = siblings.empty() && id_ == leader;
  for (;;) {
    Stop stop = is_alone ? wait_for_stop() : wait_with(WNOHANG);
    if (id_ != leader && (stop.kind == Stop::kStillRunning || stop.kind == Stop::kEnded))
      stop = Tracee(leader).wait_with(WNOHANG);
    if (stop.kind == Stop::kEnded) fail_as_killed();
    if (stop.kind == Stop::kNewImage) break;
    if (stop.kind == Stop::kStillRunning) {
      for (const pid_t sibling : siblings) {
        if (sibling != leader) try_reap(sibling);
      }
      sched_yield();
    } else if (stop.kind != Stop::kCallBoundary || --boundaries > 0) {
      proceed(PTRACE_SYSCALL, 0);
    } else {
      registers_.load(id_);
      const int64_t result = std::exchange(change_registers(), before).result();
      note_refusal_of_host(call, result);
      if (!asks_for_restart(result)) return result;
      boundaries = begin_call(call);
    }
  }
  id_ = leader;
  proceed(PTRACE_SYSCALL, 0);
  run_to_exit(1);
  return 0;
}

int64_t Tracee::execute_at_entry_point(const SystemCall& call) {
  const Address entry = registers_.instruction_pointer();
  const std::string_view instruction = arch::call_instruction();
  const long original = ptrace(PTRACE_PEEKTEXT, id_, entry, nullptr);
  long patched = original;
  std::memcpy(&patched, instruction.data(), instruction.size());
  ptrace(PTRACE_POKETEXT, id_, entry, patched);
  change_registers().set_instruction_pointer(entry + instruction.size());
  const int64_t result = execute(call);
  if (judge_memory_call(id_, call, result)) note_shortage(Shortage::kMemory);
  change_registers().set_instruction_pointer(entry);
  ptrace(PTRACE_POKETEXT, id_, entry, original);
  return result;
}

void Tracee::interrupt_call_with_mask(Address mask) {
  const Arguments arguments = registers_.call().arguments;
  run_to_exit(begin_call({SYS_rt_sigsuspend, {mask, sizeof(uint64_t)}}));
  change_registers().set_arguments(arguments);
}

Address Tracee::robust_list() const {
  Address head = 0;
  size_t size = 0;
  syscall(SYS_get_robust_list, id_, &head, &size);
  return head;
}

uint64_t Tracee::signal_mask() const {
  if (trusts_mask_ && mask_) return *mask_;
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, id_, sizeof(mask), &mask);
  mask_ = mask;
  return mask;
}

void Tracee::set_signal_mask(uint64_t mask) const {
  ptrace(PTRACE_SETSIGMASK, id_, sizeof(mask), &mask);
  mask_ = mask;
}

void Tracee::assume_no_call() {
  if (!mask_) mask_ = mask_at_resumption_;
  trusts_mask_ = true;
}

siginfo_t Tracee::signal_info() const {
  siginfo_t info{};
  ptrace(PTRACE_GETSIGINFO, id_, nullptr, &info);
  return info;
}

void Tracee::set_signal_info(const siginfo_t& info) const {
  ptrace(PTRACE_SETSIGINFO, id_, nullptr, &info);
}

void Tracee::read(Address address, void* into, size_t size) const {
  const iovec local{into, size};
  const iovec remote{reinterpret_cast<void*>(address), size};
  if (size > 0 && process_vm_readv(id_, &local, 1, &remote, 1, 0) != static_cast<ssize_t>(size))
    throw CallError{EFAULT};
}

void Tracee::write(Address address, std::string_view bytes) const {
  const iovec local{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec remote{reinterpret_cast<void*>(address), bytes.size()};
  if (!bytes.empty() && process_vm_writev(id_, &local, 1, &remote, 1, 0) != std::ssize(bytes))
    throw CallError{EFAULT};
}

std::string Tracee::read_available(Address address, size_t size) const {
  std::string bytes(size, '\0');
  const iovec local{bytes.data(), size};
  const iovec remote{reinterpret_cast<void*>(address), size};
  const ssize_t copied = process_vm_readv(id_, &local, 1, &remote, 1, 0);
  bytes.resize(copied < 0 ? 0 : static_cast<size_t>(copied));
  return bytes;
}

void Tracee::write_code(Address address, char byte) const {
  const Address aligned = address - address % sizeof(long);
  long word = ptrace(PTRACE_PEEKTEXT, id_, aligned, nullptr);
  reinterpret_cast<char*>(&word)[address - aligned] = byte;
  ptrace(PTRACE_POKETEXT, id_, aligned, word);
}

}  // namespace seedbed::guest
