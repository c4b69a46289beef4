// The secrets on which a scenario depends.
#pragma once

#include "sim/run/scenario.h"

namespace seedbed {

// Throws ConfigError if the scenario refers to a value that this machine lacks. Otherwise masks
// from now on those values, its secret files, and the secrets of env files that its programs may
// read. What the gate leaves of the scenario is public from now on, so that no mask changes it.
void require_secrets(const Scenario& scenario);

}  // namespace seedbed
