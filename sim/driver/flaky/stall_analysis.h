// Shortens the stalls of a shrunk failure, and tells a race from a tight timeout by experiments.
// docs/reference/commands/exec.md describes them. None of them reads what the command prints.
//
//   const StallAnalysis analysis = analyse_stalls(runner, shrunk, is_late);
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// In the order in which a suite ranks its failures.
enum class FailureKind : uint8_t {
  kRace,          // it needs an order of threads
  kUndecided,     // the experiments do not tell, or were not made
  kNoStall,       // it needs neither a stall nor a preemption
  kTightTimeout,  // it needs only that a thread is late
};
// The name in JSON: "tight_timeout".
std::string to_string(FailureKind kind);

// A failure whose stalls are at most this long is a race.
inline constexpr uint64_t kShortStallUs = 250;

struct StallAnalysis {
  run::Script script;  // it fails like the given one, with the shortest stalls that were found
  bool is_shortest = false;
  FailureKind kind = FailureKind::kUndecided;
  std::string evidence;  // sentences that name the kind, and the experiment behind it
};

// Blocks, and forks. `failure` has a stall. Returns what is known when `must_stop` holds.
StallAnalysis analyse_stalls(Runner& runner, const Reproducer& failure,
                             const std::function<bool()>& must_stop);

// The length of the longest stall in microseconds; 0 if there is none.
uint64_t longest_stall_us(const run::Script& script);

// "40.125 ms".
std::string stall_length_text(uint64_t microseconds);

}  // namespace seedbed
