// Invariant: calls are injected through copies of a Thread's Tracee. So that Tracee keeps the
// registers and the kind of stop with which each branch begins.
#include "sim/guest/snapshot/saved_process.h"

#include <elf.h>
#include <fmt/format.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "sim/guest/trace/launch.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxVectorRegisterBytes = 16 << 10;
constexpr uint64_t kFlagsOfRestoredThread =
    CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;

[[noreturn]] void fail_as_refused(std::string_view what, int error) {
  throw std::runtime_error(fmt::format("the system refuses {} ({})", what, std::strerror(error)));
}

// Returns `bytes` after PTRACE_GETREGSET or PTRACE_SETREGSET.
std::string transfer_vector_registers(int request, const Tracee& tracee, std::string bytes) {
  iovec buffer{bytes.data(), bytes.size()};
  if (syscall(SYS_ptrace, request, tracee.id(), long{NT_X86_XSTATE}, &buffer) != 0)
    fail_as_refused("access to vector registers", errno);
  bytes.resize(buffer.iov_len);
  return bytes;
}

// `tracee` must be stopped after a system call.
void move_to_call_entry(Tracee& tracee) {
  tracee.change_registers().repeat_call({SYS_getppid});
  while (!tracee.is_at_call_entry()) {
    tracee.resume();
    if (tracee.wait_for_stop().kind == Stop::kEnded)
      throw std::runtime_error("a program was killed from outside");
  }
}

}  // namespace

SavedProcess::SavedProcess(Kernel& kernel, Process& process) : kernel_(kernel), process_(process) {
  if (process.address_space != process.id)
    throw std::runtime_error("two processes have the same memory, as during vfork");
  const std::vector<Thread*> threads = kernel.threads_of(process);
  const std::string_view instruction = arch::call_instruction();
  const size_t offset =
      threads.front()->tracee.read_available(kVdsoAddress, kPageBytes).find(instruction);
  if (offset == std::string::npos) throw std::runtime_error("a program has no vDSO");
  after_call_ = kVdsoAddress + offset + instruction.size();
  for (Thread* thread : threads) save_thread(*thread);
  kernel.time_of_ended += processor_time_of(process.host_id);  // a copy starts from zero
}

int64_t SavedProcess::inject(Tracee& tracee, const SystemCall& call) const {
  tracee.change_registers().set_instruction_pointer(after_call_);
  return tracee.execute(call);
}

void SavedProcess::require(Tracee& tracee, const SystemCall& call) const {
  if (const int64_t result = inject(tracee, call); result < 0)
    fail_as_refused(arch::call_name(call.number), static_cast<int>(-result));
}

void SavedProcess::save_thread(Thread& thread) {
  if (thread.raised) throw std::runtime_error("a signal is being delivered");
  Tracee tracee = thread.tracee;
  SavedThread saved{.thread = &thread,
                    .vector_registers = transfer_vector_registers(
                        PTRACE_GETREGSET, tracee, std::string(kMaxVectorRegisterBytes, '\0')),
                    .signal_mask = tracee.signal_mask(),
                    .robust_list = tracee.robust_list()};
  const Address scratch = kernel_.vdso.stage("");
  require(tracee, {SYS_sigaltstack, {0, scratch}});
  tracee.read(scratch, &saved.signal_stack, sizeof(stack_t));
  saved.signal_stack.ss_flags &= ~SS_ONSTACK;
  if (threads_.empty()) original_ = tracee;
  threads_.push_back(saved);
}

void SavedProcess::fork_copy() {
  execute({SYS_clone, {CLONE_PARENT | SIGCHLD}});
  Tracee copy(copy_ = original_.created());
  copy.wait_for_stop();
  // Yama lets a process trace its sibling only with this. Without Yama the call fails.
  inject(copy, {SYS_prctl, {PR_SET_PTRACER, static_cast<uint64_t>(getpid())}});
  copy.set_signal_mask(0);  // the SIGCONT of adopt_copy() must not stay pending
  copy.detach_stopped(copy_);
  while (waitpid(copy_, nullptr, WUNTRACED | __WALL) < 0 && errno == EINTR) {
  }
}

void SavedProcess::adopt_copy() {
  if (!seize(copy_)) fail_as_refused("to trace the copy of a program", errno);
  Tracee leader(copy_);
  leader.wait_for_stop();
  kill(copy_, SIGCONT);
  require(leader, {SYS_getppid});             // discards the signal
  const SavedThread* saved_leader = nullptr;  // it may have exited
  for (const SavedThread& saved : threads_) {
    if (saved.thread->tracee.id() == process_.host_id) {
      saved_leader = &saved;
      continue;
    }
    require(leader, {SYS_clone, {kFlagsOfRestoredThread}});
    Tracee copy(leader.created());
    copy.wait_for_stop();
    // Only the leader inherits its signal stack.
    const std::string_view stack(reinterpret_cast<const char*>(&saved.signal_stack),
                                 sizeof(stack_t));
    require(copy, {SYS_sigaltstack, {kernel_.vdso.stage(stack)}});
    restore_thread(saved, copy);
  }
  if (saved_leader != nullptr) restore_thread(*saved_leader, leader);
  process_.host_id = copy_;
}

void SavedProcess::restore_thread(const SavedThread& saved, Tracee copy) const {
  Thread& thread = *saved.thread;
  require(copy, {SYS_set_robust_list, {saved.robust_list, sizeof(robust_list_head)}});
  if (thread.tracee.is_at_call_entry()) move_to_call_entry(copy);
  transfer_vector_registers(PTRACE_SETREGSET, copy, saved.vector_registers);
  copy.set_signal_mask(saved.signal_mask);
  const std::vector<Address>& spin_sites = thread.spin_watch.addresses;
  if (!spin_sites.empty() && !arch::set_debug_registers(copy.id(), spin_sites))
    fail_as_refused("debug registers", errno);
  copy.change_registers() = thread.tracee.registers();
  thread.tracee = copy;
}

}  // namespace seedbed::guest
