// SharedStart: the trials of `auto` for real servers. Two dense runs come first, for the easy bugs.
// Then each ordinary run is followed by trials that continue its start, so that a snapshot can
// replace that. They have their own faults, timing, turns and entropy. Most are whole runs; the
// others are short branches around one fault.
//
//   const Trial trial = shared_start.plan(seed);
//   const TrialResult tried = shared_start.run(trial);
//
// If only some runs of the scenario have stalls, there are two series of starts, one with stalls
// and one without, and processor time decides which has the next trial (stall_share.h). Otherwise
// the trials are the same on every machine, whether snapshots work or not.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "sim/explore/explorers/confirmation.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/explore/explorers/request_survey.h"
#include "sim/explore/explorers/stall_share.h"

namespace seedbed {

class SharedStart {
 public:
  // The arguments must outlive this object.
  SharedStart(const Scenario& scenario, Runner& runner, Brancher& brancher);

  // An ordinary run has the strategy kUniform, another whole run kDense, and a short branch
  // kBranch.
  Trial plan(uint64_t seed);
  // Blocks. `trial` was planned last.
  TrialResult run(const Trial& trial);
  bool has_near_misses() const;

 private:
  // The latest start of a series.
  struct Start {
    std::shared_ptr<const Trunk> trunk;
    std::optional<RequestSurvey> survey;  // of the last run with a start of its own
    int whole_runs_left = 0;
    std::chrono::nanoseconds time_spent{};
    uint64_t trials_of_series = 0;
  };

  Start& start() { return starts_.at(has_stalls_ ? 1 : 0); }
  const Start& start() const { return starts_.at(has_stalls_ ? 1 : 0); }
  Trial begin_start(uint64_t seed, TrialDice& dice);
  TrialResult run_guided(const Trial& trial);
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
  StallShare stall_share_;
  std::array<Start, 2> starts_;  // without stalls, and with them
  uint64_t trials_ = 0;
  // Of the trial that was planned last:
  bool has_stalls_ = false;
  bool has_own_start_ = false;
};

}  // namespace seedbed
