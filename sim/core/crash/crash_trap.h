// Lets the process survive a crash of the code under test, so that the run can end with a verdict.
//
//   if (const auto crash = trap_crash([&] { scheduler.run(); }))
//     scheduler.abandon(crash->end, crash->sentence, crash->frames);
//
// A fatal signal, or an endless loop that a TurnWatch notices, jumps back out of `body`. Nothing is
// unwound, so what the interrupted code owned can only be dropped with the arena, or leaked.
// Builds with AddressSanitizer leave crashes to the sanitizer, and WebAssembly has no signals.
#pragma once

#include <signal.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/limits.h"

namespace seedbed {

struct Crash {
  RunEnd end{};  // kCrashed or kHung
  std::string sentence;
  std::vector<const void*> frames;  // as of CallStack
};

enum class TrapScope : uint8_t {
  kGuardedCode,  // a crash of a watcher, or outside of the scheduler, is Seedbed's own and fatal
  kAllCode,
};

std::optional<Crash> trap_crash(const std::function<void()>& body,
                                TrapScope scope = TrapScope::kGuardedCode);

// True while the body of a trap runs.
bool is_within_trap();
// True if a crash would be trapped now.
bool is_crash_trapped();

// For a signal handler: jumps to the trap, with the mask of signals that `context` has. Returns if
// there is no trap. SIGXCPU stands for an endless loop.
void escape_to_trap(int signal, const siginfo_t& info, void* context);

// The failed assertion that the next abort() is about.
void note_failed_assertion(const char* condition);

}  // namespace seedbed
