// Signals between the threads and processes of a program. A signal stays pending here until a
// thread that does not block it is about to run. Only then does the kernel get it, to build the
// frame of the handler. So a signal always arrives at a system call or in a parked loop.
#pragma once

#include <csignal>
#include <cstdint>
#include <optional>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

constexpr uint64_t signal_bit(int number) { return uint64_t{1} << (number - 1); }
bool has_handler(const SignalAction& action);
bool is_ignored_explicitly(const SignalAction& action);
uint64_t blocked_signals(const Thread& thread);

siginfo_t signal_from(const Process& sender, int number, int code);
// The status with which wait(2) reports that a process has continued.
inline constexpr int kContinuedStatus = 0xffff;
// The SIGCHLD for a process that has ended, stopped or continued with `status`.
siginfo_t signal_of_child(const Process& child, int status);
// Also discards the pending signals that `action` ignores.
void set_signal_action(Kernel& kernel, Process& process, int number, const SignalAction& action);
// Makes a signal pending for any thread of `process`, or for one `thread`. A fatal signal ends the
// process at once, unless it is blocked. Signal 0 does nothing.
void send_signal(Kernel& kernel, Process& process, const siginfo_t& info, Thread* thread = nullptr);

// The signals that are pending for `thread` or its process, as a mask.
uint64_t pending_signals(const Thread& thread);
// Removes one pending signal that is in `set`, for sigwait(3) and signalfd(2).
std::optional<siginfo_t> accept_signal(Thread& thread, uint64_t set);

// Delivers a pending signal to `thread`, if it can take one. The thread is then ready to run the
// handler, or its process has ended or stopped.
void deliver_signal(Kernel& kernel, Thread& thread);

}  // namespace seedbed::guest
