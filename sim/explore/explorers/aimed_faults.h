// AimedFaults: the faults of a scenario, during the requests of its clients. Programs wait most of
// the time, so a fault at a random time seldom interrupts their work.
//
//   AimedFaults(load, dice).replace_doses(*branch.mutable_draws());
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/explore/explorers/dice.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

// What the clients do in the time for the faults.
struct RequestLoad {
  int64_t requests = 0;
  uint32_t steps = 0;  // of all servers, during one of the longer requests
};

// For the sites whose names begin with `site`. An earlier call goes first.
void set_odds(std::string_view site, int64_t permille, run::FaultDraws& draws);

// False for a dose without faults, or with permanent ones.
bool can_aim(const run::Dose& dose);

// The functions take draws that have the doses of the scenario.
class AimedFaults {
 public:
  // `load` has requests. `dice` must outlive this object.
  AimedFaults(RequestLoad load, TrialDice& dice) : load_(load), dice_(dice) {}

  // Adds several aimed faults for each one of the doses.
  void add_to_doses(run::FaultDraws& draws);
  // The same without the doses' own faults, and with no more restarts than those would cause.
  void replace_doses(run::FaultDraws& draws);
  // Leaves one short fault, and returns its longest duration. can_aim() must hold for some dose.
  Duration leave_one_fault(run::FaultDraws& draws);

 private:
  // That many times the dose's mean number of faults, rounded by chance.
  int32_t count_of(const run::Dose& dose, int32_t factor);
  void add_rule(const run::Dose& dose, int32_t faults, run::FaultDraws& draws);

  RequestLoad load_;
  TrialDice& dice_;
};

// Raises some rates to a small multiple of the scenario's maximum, and may let crashes lose most
// unsynced writes. A rate that is 0 in the run stays so.
void raise_some_rates(const Scenario& scenario, run::FaultDraws& draws, TrialDice& dice);

}  // namespace seedbed
