// Regressions: does a kept reproducer still show what it was kept for?
//
// With its mutant the named check breaks; without it the same schedule breaks nothing. One that has
// no mutant shows a bug that was fixed: it breaks nothing. A line of its script that matches
// nothing any more makes it stale, which is never a pass.
//
// Users' programs have another rule, because any edit may move their events. If the run is not the
// recorded one any more, schedules near the recorded one are run as well. The reproducer is then ok
// if no check fails and the runs have judged something, even if it is stale.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

struct RegressionResult {
  bool ok = false;
  bool stale = false;
  std::string what;  // in a sentence
  std::vector<std::string> stale_lines;
  std::optional<CheckResult> broken;  // the check that explains the run with the mutant
  // Of the reproducer as it is, with its mutant if it has one; or the nearby run that failed.
  RunResult run;

  // Only for users' programs:
  bool inconclusive = false;      // not ok, although no check failed
  bool changed = false;           // the program, its environment or its scenario
  bool scenario_changed = false;  // the present scenario is not the one that was recorded
  uint32_t nearby_runs = 0;       // beside the recorded schedule
  // Repeats `run` with the present scenario and program, if a check failed.
  std::optional<Reproducer> failing{};
  // If it is ok: what the runs of the whole workload have left untested, as a hunt would say it.
  std::vector<std::string> gaps{};
  // `run` has the recorded schedule, with its stalls at the sites that their lines have now.
  bool has_moved_stalls = false;
  bool is_other_failure = false;  // `failing` does not show the recorded bug

  bool needs_renewal = false;  // it is not ok only because the reproducer no longer fits
};

struct RegressionOptions {
  uint32_t nearby = 20;  // the most schedules to run beside the recorded one; 1 at least
  std::string revision{};
  std::function<bool()> interrupted{};  // may be empty; an interrupt makes the result inconclusive
  bool draws_faults = true;  // false: only the nearby schedules that shift the recorded faults
};

// With the scenario that the reproducer holds.
RegressionResult check_regression(Runner& runner, const Reproducer& reproducer);

// `present` is the scenario as the user has it now: loaded, with its changes, and not resolved. Its
// commands and directories replace the recorded ones. It is ignored for a built-in protocol.
// Throws ConfigError if the recorded faults are impossible in it.
RegressionResult check_regression(Runner& runner, const Reproducer& reproducer,
                                  const Scenario& present, const RegressionOptions& options = {});

}  // namespace seedbed
