// Tries a scenario once while it is loaded, to choose between two forms of it.
#pragma once

#include <string>

#include "sim/run/scenario.h"

namespace seedbed {

// Blocks. Empty if a run without faults passes. Otherwise a text that tells its failure from
// others.
std::string failure_without_faults(const Scenario& scenario);

}  // namespace seedbed
