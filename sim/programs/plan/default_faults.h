// The default faults of real servers, which serve Compose files, the kit and the libraries.
// docs/reference/application_faults.md lists them.
//
//   faults { defaults: true }
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/run/scenario.pb.h"

namespace seedbed::programs {

// What the user has chosen, as opposed to the defaults that loading has added.
struct StatedFields {
  // `settings` are the arguments of --set.
  StatedFields(const run::Scenario& data, std::span<const std::string> settings);

  bool fault_times = false;
  bool bounds = false;  // of the time after the faults
  bool operations = false;
};

// Replaces faults.defaults by doses and draws, and gives faults.end_ms its default. Returns the
// kinds of all doses, of which none has to fire.
std::vector<std::string> expand_default_faults(run::Scenario& data, const StatedFields& stated);

}  // namespace seedbed::programs
