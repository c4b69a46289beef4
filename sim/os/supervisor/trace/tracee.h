// Tracee: one thread under ptrace, with its registers and its memory. Except between resume() and
// the next stop, the thread is stopped.
//
//   tracee.resume();
//   if (tracee.wait().kind == Stop::kCall) tracee.finish_call(-ENOSYS);
#pragma once

#include <sys/types.h>

#include <compare>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

// Thrown to make the current system call of the program fail with this errno.
struct CallError {
  int number = 0;
};

struct MemoryRange {
  Address begin = 0;
  size_t size = 0;

  auto operator<=>(const MemoryRange&) const = default;
};

struct Stop {
  enum Kind {
    kStillRunning,  // a tick of the Ticker came first
    kCall,          // at the entry of a call that the seccomp filter traps
    kCallBoundary,  // at the entry or exit of a call: see execute(), resume_to_boundary()
    kNewThread,
    kNewImage,     // execve has succeeded
    kInterrupted,  // by interrupt(); also the first stop of a new thread
    kSignal,       // `value` is about to be delivered
    kEnded,        // `value` is the wait status
  };
  Kind kind = kStillRunning;
  int value = 0;
};

class Tracee {
 public:
  explicit Tracee(pid_t id) : id_(id) {}
  pid_t id() const { return id_; }

  // Continues the thread, and delivers `signal` if it is stopped at one.
  void resume(int signal = 0);
  // Like resume(), but the thread also stops at the entry and exit of every system call.
  void resume_to_boundary();
  // With a `signal`, the thread stops before the first instruction of its handler.
  void step_instruction(int signal = 0);
  void interrupt() const;
  // Stops tracing the thread, which belongs to `process`. It then stops by SIGSTOP before its next
  // instruction, and the kernel does not execute a call at whose entry it waits.
  void detach_stopped(pid_t process);
  // Blocks in real time until the thread stops, or until the next tick.
  Stop wait();
  // Like wait(), but ignores ticks. Throws ChildFailure if the thread sleeps in the kernel.
  Stop wait_for_stop();
  // Collects the exit status of a thread that has been killed.
  static void reap(pid_t id);
  // Like reap(), but does not wait. Returns true if the thread is gone.
  static bool try_reap(pid_t id);

  // True from a resumption until a wait has seen the thread stop or end.
  bool is_running() const { return is_running_; }
  // True if the kernel has yet to execute or skip the call at which the filter has stopped it.
  bool is_at_call_entry() const { return at_call_entry_; }
  const Registers& registers() const { return registers_; }
  // The changes take effect when the thread resumes.
  Registers& change_registers();
  void finish_call(int64_t result) { change_registers().finish_call(result); }

  // Makes the thread execute `call`, and returns the result. The thread must be stopped in a system
  // call, which is skipped. Its registers stay as they are.
  int64_t execute(const SystemCall& call);
  // The thread or process that execute() has created last.
  pid_t created() const { return created_; }
  // Like execute(), for execve. `siblings` are the other threads of the process, and `leader` is
  // its id. After a success they are gone, and this thread is the leader, before its first
  // instruction.
  int64_t execute_execve(const SystemCall& call, pid_t leader, std::span<const pid_t> siblings);
  // Like execute(), for a thread that is stopped before its first instruction.
  int64_t execute_at_entry_point(const SystemCall& call);
  // Ends the current call with EINTR, after the handlers of pending signals have run with the
  // signal mask at `mask`. One such signal must be pending in the kernel.
  void interrupt_call_with_mask(Address mask);

  // The argument of set_robust_list(2); 0 if there is none.
  Address robust_list() const;
  uint64_t signal_mask() const;
  void set_signal_mask(uint64_t mask) const;
  // Declares that the thread has made no system call since it resumed. Until it resumes again,
  // signal_mask() then need not ask the kernel for a mask that it knew before.
  void assume_no_call();
  siginfo_t signal_info() const;
  void set_signal_info(const siginfo_t& info) const;

  // These throw CallError with EFAULT if the memory is not accessible.
  void read(Address address, void* into, size_t size) const;
  void write(Address address, std::string_view bytes) const;
  // Returns as many of `size` bytes as are accessible.
  std::string read_available(Address address, size_t size) const;
  // Changes a byte even if the thread itself may not.
  void write_code(Address address, char byte) const;

 private:
  void proceed(int request, int signal);
  Stop wait_with(int options);
  // Starts `call`, and returns the number of kCallBoundary stops up to its exit.
  int begin_call(const SystemCall& call);
  Registers run_to_exit(int boundaries);

  pid_t id_;
  pid_t created_ = 0;
  Registers registers_;
  bool registers_changed_ = false;
  bool at_call_entry_ = false;
  bool is_running_ = false;
  mutable std::optional<uint64_t> mask_;        // as read or set last in this stop
  std::optional<uint64_t> mask_at_resumption_;  // unless that resumption may have changed it
  bool trusts_mask_ = false;
  int processor_ = -1;  // to which the thread is pinned
};

}  // namespace seedbed::guest
