// The calm run: one run of a user's programs without any fault or stall, with which a hunt begins.
// If it fails, the seeds of the hunt would only repeat that failure, and blame their faults for it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/explore/campaign/results.h"
#include "sim/explore/controls.pb.h"
#include "sim/run/run.h"

namespace seedbed {

// True for a user's programs that are expected to pass, and whose runs can be repeated.
bool needs_calm_run(const Scenario& scenario);

class ControlRuns;

struct CalmRunOptions {
  uint64_t seed = 0;
  std::string revision = {};
  std::function<void()> before_run = [] {};  // a failure takes up to three runs
  bool surveys = false;                      // the record gets the risky moments of real servers
  ControlRuns* controls = nullptr;           // with which the run may share its set-up
};

// Blocks.
explore::ControlRecord run_calmly(Runner& runner, const Scenario& scenario,
                                  const CalmRunOptions& options);

// Adds a failed calm run to what is known of the scenario at position `scenario`.
void add_calm_failure(const explore::ControlRecord& calm, size_t scenario, Kept& kept);

}  // namespace seedbed
