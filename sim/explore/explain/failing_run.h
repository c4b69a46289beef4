// FailingRun: the run that is to be explained, with the time of its failure and of each fault.
//
//   const FailingRun run = examine(runner, reproducer);
//   if (has_failure(run.result)) ...
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

// One line of the script.
struct ScriptFault {
  std::string line;     // as in_words() gives it
  std::string source;   // as a reproducer has it
  std::string kind;     // "crash", "network.loss"
  std::string subject;  // the type of the message that it hit; else empty
  bool lasts = false;
  // Where it begins, or the message or disk operation that it hit. kNoEvent if no event shows it.
  EventIndex event = kNoEvent;
  Time begin{};  // without an event, a lower bound
  std::optional<Time> end;
};

// A time at which something happens.
struct Instant {
  Time time{};
  uint64_t events_before = 0;
};

struct FailingRun {
  // `time` as a branch or a fault counts it.
  Time script_time(Time time) const {
    return time == kNever ? time : std::max(kStart, time - origin);
  }
  bool is_slow() const { return subject_of(reproducer.scenario).has_slow_runs; }

  Reproducer reproducer;  // its script lists the faults that fired, and draws none
  RunResult result;
  std::string trace;  // only if is_slow(): it saves further runs
  Duration origin{};  // see sim/run/roles/setup_phase.h
  Time failure_time{};
  // Variants of the run may stop here, a little after the failure. kNever if only a whole run shows
  // the failure.
  Time horizon = kNever;
  uint64_t events_to_horizon = 0;
  // A user's checker judges only whole runs. If it cites only early events, variants may skip the
  // normal turns after `early_turns_end`. These turns then remain; empty if none can be skipped.
  std::vector<run::KeptOperations> early_turns;
  Time early_turns_end = kNever;
  std::vector<Instant> instants;    // up to the failure
  std::vector<ScriptFault> faults;  // the script's `fault` lines, then its `choice` lines
  Time first_turn = kNever;         // of a client that is a program
  bool is_cut_off = false;          // the time ran out in the first run, so nothing else is known
};

// False for a run that passed or is inconclusive.
bool has_failure(const RunResult& result);

// The time of the last fact of the deciding check; the end of the run if it has none.
Time time_of_failure(const RunResult& result);

// Blocks for a few runs. Only `reproducer` and `result` are set if the run has no failure. Throws
// ConfigError if the run cannot be repeated. A RealDeadline cuts off a slow run.
FailingRun examine(Runner& runner, const Reproducer& reproducer, std::string_view revision);

}  // namespace seedbed
