// Planner: the trials of each strategy, from what the hunt has learnt so far.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>

#include "sim/explore/explorers/coverage.h"
#include "sim/explore/explorers/crash_point_queue.h"
#include "sim/explore/explorers/dice.h"
#include "sim/explore/explorers/explorer.h"

namespace seedbed {

class Planner {
 public:
  // The arguments must outlive this object.
  Planner(const Scenario& scenario, Coverage& coverage)
      : scenario_(scenario), coverage_(coverage) {}

  // `strategy` is not kAuto.
  Trial plan(Strategy strategy, uint64_t seed);
  // A watcher that needs the steps of the trial that was planned last; as a rule null.
  StepWatcher* surveyor() { return is_surveying_ ? &crash_points_ : nullptr; }
  // Call it after each trial whose steps were watched. `yield` is its gain for each event.
  void learn(const std::shared_ptr<const Trial>& trial, const RunResult& result, double yield);

 private:
  struct Parent {
    std::shared_ptr<const Trial> trial;
    double yield = 0;
  };

  Trial dense(TrialDice& dice);
  Trial prioritised(TrialDice& dice) const;
  Trial at_crash_point(TrialDice& dice);
  Trial mutated(TrialDice& dice) const;
  Trial child_of(const Trial& parent, TrialDice& dice) const;
  Trial from_before(const Moment& moment, TrialDice& dice) const;
  Trial new_short_run(TrialDice& dice) const;
  // A trial that has no branches yet.
  Trial new_trunk(TrialDice& dice) const;
  const Parent& choose_parent(TrialDice& dice) const;

  const Scenario& scenario_;
  Coverage& coverage_;
  uint64_t dense_trials_ = 0;
  CrashPointQueue crash_points_;
  bool is_surveying_ = false;
  std::deque<Parent> parents_;   // the latest short runs, the oldest first
  std::deque<Moment> asserted_;  // the ends of the latest runs that broke an assertion
  bool has_broken_a_check_ = false;
};

}  // namespace seedbed
