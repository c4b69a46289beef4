// FunctionTrials: the trials in which real servers pause or die as a thread enters a function.
//
//   const Trial trial = functions.plan(seed);
//   const TrialResult tried = functions.run(trial);
//
// A survey is a run with the scenario's own faults, which notes the functions that run. The trials
// after it continue its start. They have no other lasting faults, which could hide a bug.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/explore/explorers/confirmation.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/explore/explorers/function_choice.h"

namespace seedbed {

// True if the scenario has real servers and a dose whose faults can begin in a function.
bool has_function_trials(const Scenario& scenario);

class FunctionTrials {
 public:
  // The arguments must outlive this object.
  FunctionTrials(const Scenario& scenario, Runner& runner, Brancher& brancher)
      : scenario_(scenario), runner_(runner), brancher_(brancher), confirmation_(runner) {}

  Trial plan(uint64_t seed);
  // Blocks. `trial` was planned last.
  TrialResult run(const Trial& trial);

 private:
  Trial plan_survey(uint64_t seed);
  Trial plan_strikes(TrialDice& dice) const;
  TrialResult run_survey(const Trial& trial);

  const Scenario& scenario_;
  Runner& runner_;
  Brancher& brancher_;
  Confirmation confirmation_;
  FunctionChoice choice_;
  // Of the latest survey:
  std::shared_ptr<const Trunk> trunk_;
  Time end_of_start_{};
  int trials_left_ = 0;
  bool has_failed_ = false;  // its last trial has, or else the survey itself
};

}  // namespace seedbed
