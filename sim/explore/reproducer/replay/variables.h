// The variables in a manifest. A harmless one has its value, which a replay restores. A secret has
// only its name, and any other one a digest of twelve bits.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/run/scenario.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {

// True if the variable configures a runtime or says where code is found.
bool is_harmless_variable(const std::string& name);

// Adds those that the scenario's programs inherit.
void add_variables(const Scenario& scenario, const std::string& project, trace::Manifest& manifest);

// By name: what the manifest has of the value. That is empty for a secret.
std::map<std::string, std::string> variables_in(const trace::Manifest& manifest);

// Gives the programs of `scenario` the harmless variables of `manifest`. Returns the names of those
// that have changed. A bundle has its own, which stay.
std::vector<std::string> give_recorded_variables(const trace::Manifest& manifest,
                                                 Scenario& scenario);

}  // namespace seedbed
