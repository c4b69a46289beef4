#include "sim/os/supervisor/snapshot/saved_threads.h"

#include <elf.h>
#include <fmt/format.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "sim/core/check.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxVectorRegisterBytes = 16 << 10;
constexpr uint64_t kFlagsOfRestoredThread =
    CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;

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
  CHECK(!tracee.is_at_call_entry());
  tracee.change_registers().repeat_call({SYS_getppid});
  while (!tracee.is_at_call_entry()) {
    tracee.resume();
    if (tracee.wait_for_stop().kind == Stop::kEnded)
      throw std::runtime_error("a program was killed from outside");
  }
}

}  // namespace

void fail_as_refused(std::string_view what, int error) {
  throw std::runtime_error(fmt::format("the system refuses {} ({})", what, std::strerror(error)));
}

SavedThreads::SavedThreads(Kernel& kernel, const Process& process) {
  if (process.address_space != process.id)
    throw std::runtime_error("two processes have the same memory, as during vfork");
  const std::vector<Thread*> threads = kernel.threads_of(process);
  CHECK(!process.status && !threads.empty());
  const std::string_view instruction = arch::call_instruction();
  const size_t offset =
      threads.front()->tracee.read_available(kVdsoAddress, kPageBytes).find(instruction);
  if (offset == std::string::npos) throw std::runtime_error("a program has no vDSO");
  after_call_ = kVdsoAddress + offset + instruction.size();
  for (const Thread* thread : threads) save(*thread, kernel.vdso);
}

int64_t SavedThreads::inject(Tracee& tracee, const SystemCall& call) const {
  CHECK(after_call_ > kVdsoAddress);
  tracee.change_registers().set_instruction_pointer(after_call_);
  return tracee.execute(call);
}

void SavedThreads::require(Tracee& tracee, const SystemCall& call) const {
  if (const int64_t result = inject(tracee, call); result < 0)
    fail_as_refused(arch::call_name(call.number), static_cast<int>(-result));
}

Tracee SavedThreads::fork_of(Tracee& tracee) const {
  require(tracee, {SYS_clone, {CLONE_PARENT | SIGCHLD}});
  Tracee fork(tracee.created());
  fork.wait_for_stop();
  return fork;
}

void SavedThreads::save(const Thread& thread, Vdso& vdso) {
  if (thread.raised) throw std::runtime_error("a signal is being delivered");
  const Tracee& tracee = thread.tracee;
  SavedThread saved{.original = tracee,
                    .registers = tracee.registers(),
                    .is_at_call_entry = tracee.is_at_call_entry(),
                    .is_leader = tracee.id() == thread.process.host_id,
                    .vector_registers = transfer_vector_registers(
                        PTRACE_GETREGSET, tracee, std::string(kMaxVectorRegisterBytes, '\0')),
                    .signal_mask = tracee.signal_mask(),
                    .robust_list = tracee.robust_list()};
  const Address scratch = vdso.stage("");
  require(saved.original, {SYS_sigaltstack, {0, scratch}});
  tracee.read(scratch, &saved.signal_stack, sizeof(stack_t));
  saved.signal_stack.ss_flags &= ~SS_ONSTACK;
  CHECK(!saved.is_leader || threads_.empty());  // recreate_in() expects the leader first
  threads_.push_back(saved);
}

// The saved leader may have exited. The fork's own thread then stays stopped.
std::vector<Tracee> SavedThreads::recreate_in(Tracee fork, Vdso& vdso) const {
  std::vector<Tracee> copies;
  for (const SavedThread& saved : threads_) {
    if (saved.is_leader) continue;
    require(fork, {SYS_clone, {kFlagsOfRestoredThread}});
    Tracee copy(fork.created());
    copy.wait_for_stop();
    // Only the leader inherits its signal stack.
    const std::string_view stack(reinterpret_cast<const char*>(&saved.signal_stack),
                                 sizeof(stack_t));
    require(copy, {SYS_sigaltstack, {vdso.stage(stack)}});
    copies.push_back(restore(saved, copy));
  }
  if (threads_.front().is_leader) copies.insert(copies.begin(), restore(threads_.front(), fork));
  CHECK(copies.size() == threads_.size());
  return copies;
}

std::vector<Tracee> SavedThreads::restore_originals() const {
  std::vector<Tracee> originals;
  originals.reserve(threads_.size());
  for (const SavedThread& saved : threads_) originals.push_back(restore(saved, saved.original));
  return originals;
}

Tracee SavedThreads::restore(const SavedThread& saved, Tracee tracee) const {
  require(tracee, {SYS_set_robust_list, {saved.robust_list, sizeof(robust_list_head)}});
  if (saved.is_at_call_entry) move_to_call_entry(tracee);
  CHECK(tracee.is_at_call_entry() == saved.is_at_call_entry);
  transfer_vector_registers(PTRACE_SETREGSET, tracee, saved.vector_registers);
  tracee.set_signal_mask(saved.signal_mask);
  tracee.change_registers() = saved.registers;
  return tracee;
}

}  // namespace seedbed::guest
