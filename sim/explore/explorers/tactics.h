// Tactics: the faults that an explorer gives to a branch. They stay within the kinds, durations and
// magnitudes of the scenario's doses, and within the rates that it does not set to nil. Only their
// number, their moments and their targets are the explorer's.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/explore/explorers/coverage.h"
#include "sim/explore/explorers/dice.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

class Tactics {
 public:
  // The arguments must outlive this object.
  Tactics(const Scenario& resolved, const Coverage& coverage, TrialDice& dice);

  // A chase; or some of the scenario's doses, rules that fire at rare steps, and a focus for some
  // rates.
  run::FaultDraws draw();
  // `parent` with one or two of its parts added, removed or drawn again, and with a new seed.
  run::FaultDraws mutate(run::FaultDraws parent);

 private:
  void draw_doses(run::FaultDraws& draws);
  void add_rule(run::FaultDraws& draws);
  void add_chase(run::FaultDraws& draws);
  void draw_pace(run::FaultRule& rule);
  void add_focus(run::FaultDraws& draws);
  run::FaultRule draw_rule_without_steps();
  void draw_steps(run::FaultRule& rule);
  void narrow_duration(run::Dose& dose);

  const Scenario& scenario_;
  const Coverage& coverage_;
  TrialDice& dice_;
  std::vector<const run::Dose*> doses_;  // those that have slots and odds
};

}  // namespace seedbed
