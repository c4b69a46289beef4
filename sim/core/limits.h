// What a run may use, and how runs end. A bound that is hit turns a runaway protocol into a verdict
// instead of a hang.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/core/time.h"

namespace seedbed {

struct Limits {
  Time end = kStart + std::chrono::minutes(10);  // of virtual time
  uint64_t events = 20'000'000;                  // trace events in all
  size_t queue = 1'000'000;                      // pending actions
  size_t tasks = 20'000;                         // fibers alive
  uint64_t steps = 1'000'000;                    // wake-ups without virtual time passing
  size_t memory = size_t{1} << 30;               // bytes in the run's arena
};

enum class RunEnd : uint8_t {
  kRunning,
  kCompleted,  // whoever drives the run said so
  kIdle,       // nothing is pending any more
  kTimeLimit,  // virtual time is over
  kStopped,    // a checker had seen enough
  kInvariant,  // an INVARIANT of the code under test broke
  kException,  // an exception left the code under test
  kEventLimit,
  kQueueLimit,
  kTaskLimit,
  kStepLimit,
  kMemoryLimit,
  kRefused,  // the code under test went round the world (sim/core/guard.h)
  kCrashed,  // it raised a fatal signal (sim/core/crash/crash_trap.h)
  kHung,     // it computed without end
};
std::string_view to_string(RunEnd end);

// True if a bound of the run was hit: no verdict about the protocol but that it ran away.
constexpr bool is_resource_limit(RunEnd end) {
  return end >= RunEnd::kEventLimit && end <= RunEnd::kMemoryLimit;
}

// Why a check has failed. Code decides by this, and never by the words of a message.
enum class Cause : uint8_t {
  kCheck,        // the check's own rule is broken; nothing more is known
  kAssertion,    // a program found an `always` false
  kUnreachable,  // a program reached an `unreachable`
  kLogged,       // a program logged a forbidden pattern
  // A program, or a checker of the user's, cannot continue:
  kExit,           // it exited, or was killed by a signal
  kPanic,          // it panicked, and the scenario forbids that
  kHang,           // it used up the processor time of one step
  kMemory,         // it exceeded its limit of memory
  kFlood,          // it printed, sent or recorded too much
  kDeadlock,       // its threads wait for each other, or for nothing
  kTimeLimit,      // it did not end within its virtual time
  kLateSetup,      // it was not ready in time
  kSilence,        // it never answered its first message
  kBadOutput,      // it printed or recorded something malformed
  kOwnTimers,      // it depends on real time, at a level that does not allow that
  kStarved,        // the machine was too busy for it
  kHostExhausted,  // the machine ran out of temporary space, memory or descriptors
  kRefusedCall,    // it failed after Seedbed had refused it a system call
  kStandIn,        // it replaces a container image, and failed where the two differ
  kError,          // any other reason, such as a command that cannot be started
};
// The name in JSON and in stored files: "check", "hang", "refused_call".
std::string_view to_string(Cause cause);
// kCheck for an unknown name.
Cause cause_named(std::string_view name);

// True if the cause is a limit that strikes at another point on each machine.
constexpr bool is_machine_dependent(Cause cause) {
  return cause == Cause::kHang || cause == Cause::kMemory;
}

// True if the cause is the trouble of the host. Such a run says nothing, and no store keeps it.
constexpr bool lies_with_host(Cause cause) {
  return cause == Cause::kStarved || cause == Cause::kHostExhausted;
}

}  // namespace seedbed
