// Why a run failed, found by running variants of it: when the failure became likely, which faults
// matter, and the nearest run that passes. sim/report/explain puts the findings into words.
//
//   const FailingRun run = examine(runner, reproducer, revision);
//   const FailureAnalysis explanation = explain_failure(runner, run, {});
//
// The budget is counted in simulated events, so the findings are the same on every machine unless
// the time runs out first.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "sim/explore/explain/failing_run.h"
#include "sim/explore/explanation.pb.h"

namespace seedbed {

struct ExplainOptions {
  uint64_t effort = 1;  // multiplies the budget
  std::chrono::milliseconds time = std::chrono::seconds(8);
  // Called after each run, in a child process whose stdout and stderr are closed. May be empty.
  std::function<void(std::string_view search, uint64_t runs)> progress;
  // May be empty. Like `time`, it ends the searches in the middle of a run.
  std::function<bool()> interrupted;
};

// A part is missing if the code under test crashed or hung in one of the variants, or if the
// searches were cut off before it had a finding.
struct FailureAnalysis {
  std::optional<explore::Likelihood> likelihood;
  std::optional<explore::DecisiveFaults> faults;
  std::optional<explore::NearestPass> nearest;
  explore::SearchCost cost;  // of all parts
  bool interrupted = false;

  bool is_complete() const { return !cost.timed_out() && !interrupted; }
};

// Blocks. `run` has a failure.
FailureAnalysis explain_failure(Runner& runner, const FailingRun& run,
                                const ExplainOptions& options);

}  // namespace seedbed
