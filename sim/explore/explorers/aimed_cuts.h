// AimedCuts: the trials of `auto` that repeat the calm run up to one of its risky moments
// (risk_survey.h), cut the power there, and lose all that is unsynced.
//
//   if (const std::optional<Trial> trial = cuts.plan(seed)) tried = cuts.run(*trial);
//
// The seed decides the moment, so the workers of a hunt share the moments among them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "sim/explore/controls.pb.h"
#include "sim/explore/explorers/confirmation.h"
#include "sim/explore/explorers/explorer.h"

namespace seedbed {

// The resolved scenario of the surveyed calm run and its cuts. Those have no stalls, so it spares
// them the breakpoints.
Scenario scenario_of_cuts(const Scenario& scenario, uint64_t seed);

// The dose that allows the fault of `moment`; null if the scenario has none.
const run::Dose* dose_for(const explore::RiskyMoment& moment, const run::Scenario& resolved);

class AimedCuts {
 public:
  // `calm` is the record of the calm run, whose seed is the first of the hunt. `runner` and
  // `brancher` must outlive this object.
  AimedCuts(const Scenario& scenario, explore::ControlRecord calm, Runner& runner,
            Brancher& brancher);

  // Nothing if the seed is for another kind of trial.
  std::optional<Trial> plan(uint64_t seed);
  // Blocks. `trial` was planned last.
  TrialResult run(const Trial& trial);

 private:
  const explore::RiskyMoment* moment_of(uint64_t seed) const;
  run::FaultDraws fault_at(const explore::RiskyMoment& moment, const run::Dose& dose) const;

  explore::ControlRecord calm_;
  Runner& runner_;
  Brancher& brancher_;
  Confirmation confirmation_;
  std::shared_ptr<const Trunk> trunk_;
  const explore::RiskyMoment* planned_ = nullptr;
};

}  // namespace seedbed
