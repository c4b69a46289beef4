// Crash diagnostics: why a run killed the process, in a sentence that says what to change.
//
//   the task main overflowed its stack of 64 KiB: keep large variables on the heap, and recursion
//   short
//
// Code under test may access invalid memory, call exit() or never yield. The signal handler gets
// the diagnostic from last_words(). For a task that never yields, TurnWatch raises the signal.
// Most crashes within a run are trapped, and only end that run (crash_trap.h).
#pragma once

#include <signal.h>

#include <chrono>
#include <string_view>

namespace seedbed {

// Explains `signal`. Async-signal-safe; the result is valid until the next call. Empty outside a
// run.
std::string_view last_words(int signal, const siginfo_t& info);

// True for the SIGXCPU with which the kernel enforces `ulimit -t`. TurnWatch raises its own.
inline bool is_limit_of_processor_time(int signal, const siginfo_t& info) {
  return signal == SIGXCPU && info.si_code != SI_TKILL;
}
// The exit status with which a child process tells its parent of that limit.
inline constexpr int kOutOfTimeStatus = 113;

// For child processes: installs handlers that print the diagnostic of a fatal signal to stderr, and
// then let the signal end the process. If memory has run out, it exits with kOutOfMemoryStatus.
void leave_last_words();

// A watchdog for a task that uses `patience` of processor time without yielding. It ends the run if
// crashes are trapped. Otherwise it raises SIGXCPU, which the caller must handle on an alternate
// stack. Only one instance may exist at a time.
class TurnWatch {
 public:
  explicit TurnWatch(std::chrono::seconds patience = kPatience);
  ~TurnWatch();
  TurnWatch(const TurnWatch&) = delete;
  TurnWatch& operator=(const TurnWatch&) = delete;

  // A turn usually takes microseconds, but an expensive check can take a second.
  static constexpr std::chrono::seconds kPatience{5};
};

}  // namespace seedbed
