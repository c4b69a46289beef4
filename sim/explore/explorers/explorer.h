// Explorer: chooses the runs of a hunt, and learns from each one. A worker has one explorer for
// each scenario.
//
//   Explorer explorer(runner, scenario, Strategy::kAuto);
//   const Trial& trial = explorer.plan(seed);
//   const TrialResult tried = explorer.run();
//   if (tried.finding) write(to_text(*tried.finding));
//
// The same seeds in the same order give the same trials.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/run/branch/brancher.h"

namespace seedbed {

namespace explore {
class ControlRecord;
}

enum class Strategy : uint8_t {
  kUniform,      // each seed draws its own faults
  kDense,        // the same, with several times as many faults
  kPct,          // a priority for each link, disk and process, with a few change points
  kPos,          // only in stored hunts
  kBranch,       // the short trials of shared_start.h
  kCrashPoints,  // a crash at each step of a short run
  kMutate,       // changes the faults of the runs that came closest
  kAuto,         // see time_shares.h and, for real servers, shared_start.h
  kFunctions,    // real servers pause or die as a thread enters a function
};
inline constexpr size_t kStrategies = 9;

// False for those that only name trials, and are no explorer of their own.
constexpr bool can_be_chosen(Strategy strategy) {
  return strategy != Strategy::kPos && strategy != Strategy::kBranch;
}

// "uniform", "dense", "pct", "pos", "branch", "crash-points", "mutate", "auto", "functions".
std::string_view to_string(Strategy strategy);
std::optional<Strategy> strategy_named(std::string_view name);

// One run that an explorer has chosen.
struct Trial {
  Strategy strategy{};  // that chose it; never kAuto
  // With kUniform, the trial is the ordinary run of the seed, and the other fields are empty.
  std::shared_ptr<const Trunk> trunk;
  std::vector<run::Branch> branches;
  Time until = kNever;  // the run is stopped here, unless it has shown something
  // The clients conflict more often than the scenario says, so one of them may starve.
  bool has_more_contention = false;

  // Replays the trial to the end of the run, also if that takes the process down. Not for kUniform.
  Reproducer reproducer() const;
};

struct TrialResult {
  // Of a kUniform trial: that of Runner::run(), to be judged as in any hunt.
  RunResult result;
  // Of other trials: set if the run ended in a violation, a liveness failure or a weakness that the
  // scenario does not expect. `result` is then that of its replay. Without it, the trial has shown
  // nothing, whatever `result` says: the run may have been stopped, or starved of operations.
  std::optional<Reproducer> finding;
  // The coverage features of this run that the explorer had seen in at most two earlier runs.
  std::vector<uint64_t> rare_features;
};

class Explorer {
 public:
  // `runner` and `scenario` must outlive the explorer.
  Explorer(Runner& runner, const Scenario& scenario, Strategy strategy);
  ~Explorer();
  Explorer(const Explorer&) = delete;
  Explorer& operator=(const Explorer&) = delete;

  // Lets `auto` cut the power at the moments that the calm run has shown.
  void learn_from(const explore::ControlRecord& calm);
  // Chooses the next trial without running anything. The result is valid until the next call.
  const Trial& plan(uint64_t seed);
  // Runs the trial that was planned last. A finding has no revision yet.
  TrialResult run();

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace seedbed
