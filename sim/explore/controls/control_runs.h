// Controls: runs in which Seedbed breaks a user's system on purpose, and expects the user's checks
// to object. They show that a test which passes could have failed.
//
//   ControlRuns controls(runner, scenario, [] {});
//   if (controls.rollback().outcome() == explore::ControlRecord::UNNOTICED) ...
//
// A control has fixed seeds, and no fault but its own. docs/reference/controls.md has the rules.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "sim/explore/controls.pb.h"
#include "sim/run/branch/brancher.h"

namespace seedbed {

// True if the workload and the checks are a user's own. Seedbed's own need no control.
bool needs_controls(const Scenario& scenario);

class ControlRuns {
 public:
  // `runner` and `scenario` must outlive this object. `before_run` is called before each run.
  ControlRuns(Runner& runner, const Scenario& scenario, std::function<void()> before_run)
      : scenario_(scenario), before_run_(std::move(before_run)), brancher_(runner) {}

  // True if the calm run of `seed` begins as the controls do.
  bool shares_setup_with(uint64_t seed) const;
  // Blocks. That calm run, from the snapshot that the controls then use too.
  RunResult calm();

  // Blocks. All servers go back together to an earlier state of their disks.
  explore::ControlRecord rollback();
  // Blocks. The clients can reach no server. The scenario must have clients.
  explore::ControlRecord outage();
  // Blocks. The checkers, of which there must be one, get falsified results. This is never a gap,
  // since a sound checker may judge other things.
  explore::ControlRecord forgery();

 private:
  // Makes `trunk_` that of `seed`.
  const Scenario& use_seed(uint64_t seed);
  RunResult run(FaultPlan faults, explore::ControlRecord& record);

  const Scenario& scenario_;
  std::function<void()> before_run_;
  Brancher brancher_;
  std::shared_ptr<const Trunk> trunk_;
};

}  // namespace seedbed
