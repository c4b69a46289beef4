// SharedStart: lets the independent runs of `auto` continue one start of the servers, so that a
// snapshot can replace it. From there on, each run has its own faults, timing, turns and entropy.
//
//   if (const std::optional<Trial> trial = shared_start.plan(Strategy::kUniform, seed)) ...
//
// The trials are the same whether snapshots work or not.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/explore/explorers/explorer.h"

namespace seedbed {

// True if the scenario's protocol offers snapshots of programs.
bool can_share_start(const Scenario& scenario);

class SharedStart {
 public:
  // `scenario` must outlive this object.
  explicit SharedStart(const Scenario& scenario) : scenario_(scenario) {}

  // The trial that replaces one of `strategy`. Nothing if that is to have a start of its own.
  std::optional<Trial> plan(Strategy strategy, uint64_t seed);
  // Call it with the result of each such trial.
  void learn(const TrialResult& tried);
  // Blocks. Makes the ordinary run of `seed`, and learns from it how long the start lasts.
  RunResult survey(Runner& runner, uint64_t seed);

 private:
  const Scenario& scenario_;
  std::optional<Time> end_of_start_;  // nothing: runs share no start
  std::shared_ptr<const Trunk> trunk_;
  int runs_left_ = 0;  // of `trunk_`
  // The ordinary runs before the next trunk. An easy bug may depend on what a start draws, so a
  // hunt begins with several.
  int surveys_due_ = 4;
};

}  // namespace seedbed
