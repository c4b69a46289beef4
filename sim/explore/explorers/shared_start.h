// SharedStart: the trials of `auto` for real servers. Two dense runs come first, for the easy bugs.
// Then each ordinary run is followed by trials that continue its start, so that a snapshot can
// replace that. They have their own faults, timing, turns and entropy. Most are whole runs; the
// others are short branches around one fault.
//
//   const Trial trial = shared_start.plan(seed);
//   const TrialResult tried = shared_start.run(trial);
//
// The trials are the same whether snapshots work or not.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/explore/explorers/confirmation.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/explore/explorers/request_survey.h"

namespace seedbed {

class SharedStart {
 public:
  // The arguments must outlive this object.
  SharedStart(const Scenario& scenario, Runner& runner, Brancher& brancher)
      : scenario_(scenario), runner_(runner), brancher_(brancher), confirmation_(runner) {}

  // An ordinary run has the strategy kUniform, another whole run kDense, and a short branch
  // kBranch.
  Trial plan(uint64_t seed);
  // Blocks. `trial` was planned last.
  TrialResult run(const Trial& trial);
  bool has_near_misses() const { return survey_ && survey_->has_near_misses(); }

 private:
  Trial opening_run(TrialDice& dice) const;
  Trial plain_run(TrialDice& dice) const;
  Trial dense_run(TrialDice& dice) const;
  // Nothing if the scenario has no use for one.
  std::optional<Trial> short_branch(TrialDice& dice) const;
  RunResult run_surveyed(RunOptions options);
  TrialResult run_ordinary();
  Time begin_of_faults() const;

  const Scenario& scenario_;
  Runner& runner_;
  Brancher& brancher_;
  Confirmation confirmation_;
  std::shared_ptr<const Trunk> trunk_;
  std::optional<RequestSurvey> survey_;  // of the last run with a start of its own
  int whole_runs_left_ = 0;              // of `trunk_`
  uint64_t trials_ = 0;
};

}  // namespace seedbed
