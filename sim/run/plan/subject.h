// TestSubject: the kind of system under test, with all that the engine does differently for it.
//
//   if (subject_of(scenario).shares_starts) keep_snapshot();
//
// Runs, hunts, reports and commands ask for the property that they need, and never for the kind.
// subject.cc has a row for each kind: a built-in system, Seedbed's own nodes behind the protocol
// for programs, a user's nodes on stdin, and real servers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/run/scenario.h"

namespace seedbed {

struct TestSubject {
  // Its nodes may own child processes. Only destructors can end those, so its runs have no arena, a
  // snapshot is a fork, and it can be no component and cannot run on real sockets.
  bool has_processes = false;
  // Its code is a user's program. That lies in files which change and move between runs, and the
  // guard does not cover it, so only a second run shows that it is deterministic.
  bool is_users_code = false;
  // Its programs have their own sockets and files, a set-up phase and a leader command. The faults
  // of applications reach them, and reports decode their traffic.
  bool has_own_io = false;
  // Its state and its messages are opaque. Reports show operations, logs and the program's own
  // goals, and explorers steer by turns and thread switches.
  bool is_black_box = false;

  // A run takes so long that it is better to keep its trace than to run it again.
  bool has_slow_runs = false;
  // The shrinker tries its guesses first, and runs its trials in several processes.
  bool shrinks_in_parallel = false;
  // A start costs several runs. Hunts, the shrinker and `explain` continue from snapshots of it,
  // and a finding is replayed from the start before it counts.
  bool shares_starts = false;

  uint64_t opening_runs = 0;              // uniform runs with which a guided hunt begins
  std::chrono::seconds explain_time{};    // the default of `explain --time`
  std::chrono::seconds small_run_time{};  // for the small run that a report shows
  std::optional<std::chrono::minutes> run_timeout = {};  // replaces a hunt's default
  Duration notable_delay{};  // a diagram points out a message that takes longer
};

const TestSubject& subject_of(const Scenario& scenario);
// For a caller that has no scenario. The result is the same in all but `is_users_code`,
// `shrinks_in_parallel` and `small_run_time`.
const TestSubject& subject_of(const ProtocolSpec& protocol);

}  // namespace seedbed
