// The fault rates of a scenario: the probability of a fault per message, disk operation or request.
// sim/fault/catalogue.h lists them. `faults.rate` sets any rate; some also have a dedicated field,
// which is an alias.
//
//   faults { rate { fault: "message_loss" permille { max: 20 } } }
//   network { loss_permille { max: 20 } }
#pragma once

#include <string>
#include <vector>

#include "sim/fault/catalogue.h"
#include "sim/run/scenario.pb.h"
#include "sim/world/rates.h"

namespace seedbed {

struct RateSetting {
  const FaultInfo* fault = nullptr;
  std::string field;                  // "network.loss_permille", "faults.rate[0].ppm"
  const run::Range* range = nullptr;  // in the scenario
  int64_t of = 0;                     // the denominator: 1000 or 1,000,000

  Ratio ratio() const { return {static_cast<uint64_t>(range->max()), static_cast<uint64_t>(of)}; }
};

// The --set path of the fault's rate: "faults.rate[slow_sync].permille", or its dedicated field.
std::string field_of(const FaultInfo& fault);

// The rates that the scenario sets, including those set to 0.
std::vector<RateSetting> rate_settings(const run::Scenario& data);

// Sets a rate. `value` has the unit of the existing setting, or else the fault's default unit.
void set_rate(run::Scenario& data, const FaultInfo& fault, int64_t value);

// Validates `faults.rate`. Returns an error message, or an empty string.
std::string complaint_about_rates(const run::Scenario& data);

// The rates that a resolved scenario sets for the fault group `part`.
Rates rates_of(const run::Scenario& data, FaultGroup part);

}  // namespace seedbed
