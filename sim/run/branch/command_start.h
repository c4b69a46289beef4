// CommandStart: the part of a run of `seedbed exec` that precedes the command's first thread.
//
// Seeds form groups of `options.exec.seeds_per_start`. If the start of seed 1 is worth sharing,
// each run begins as the first seed of its group, and makes its own choices from the first thread
// on. Otherwise each seed has its own start. Either way, a run is a function of its scenario and
// seed, and a snapshot (seed_runner.h) only saves time. See docs/decisions/0029-snapshots.md.
//
// If a test runner has a plugin, the start ends where the runner asks for its test. It is then
// shared by the tests of one seed, and not by seeds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/core/time.h"
#include "sim/run/scenario.h"
#include "sim/run/verdict.h"

namespace seedbed {

class Simulation;
class StackPool;

// Each run whose start is shared reaches this probe at its first thread.
inline constexpr char kEndOfStartProbe[] = "servers.end_of_start";
// These runs also reach this one, unless their seed is the first of its group.
inline constexpr char kSharedStartProbe[] = "servers.shared_start";

// The node of `exec` finds it in Setup::views.
struct CommandStart {
  enum class Pause {
    kNever,
    kIfWorthSharing,  // for seed 1, whose run decides that
    kAlways,
  };
  // The first thread waits this long, which lets run_to_end_of_start() return meanwhile.
  static constexpr Duration kLengthOfPause = std::chrono::milliseconds(2);
  // A longer start is not worth sharing, so a command without threads is not awaited for long.
  static constexpr Duration kMaxLength = std::chrono::seconds(5);

  Pause pause = Pause::kNever;  // at the first thread
  uint64_t seed_of_start = 0;
  uint64_t seed = 0;         // from the first thread on; may change until the pause ends
  bool draws_faults = true;  // false: a script lists them
  bool is_trial = false;     // no run of the user's: it leaves no log, files or coverage

  // Set in a snapshot of a suite's start. It replaces options.exec.test, and may change until the
  // pause ends.
  std::optional<std::string> test = {};
  // The node sets these when the pause begins.
  bool has_ended = false;
  bool is_worth_sharing = false;
};

// The size of the scenario's groups. 1 if its seeds cannot share starts.
uint64_t seeds_per_start(const Scenario& resolved);
// `seed` must not be 0, which belongs to no group.
uint64_t first_seed_of_group(const Scenario& resolved, uint64_t seed);
// A hash of all that the start depends on, apart from the seed and the host.
uint64_t key_of_start(const Scenario& resolved);

// Blocks, unless the seed is 0 or 1 or this process knows whether the start is worth sharing. It
// then tries the start of seed 1. Call it outside any run.
CommandStart start_of(const Scenario& resolved, uint64_t seed, StackPool& stacks);

// Blocks. Runs a started simulation into its pause, or until none is to be expected. Returns false
// if the run has ended first.
bool run_to_end_of_start(Simulation& simulation);

// What this process knows about the start of seed 1.
std::optional<bool> is_start_worth_sharing(const Scenario& resolved);
void note_start(const Scenario& resolved, bool is_worth_sharing);
// True if the runs that reached `probes` show that it is worth sharing.
bool shows_shared_start(const Tally& probes);

}  // namespace seedbed
