// Tries a scenario once while it is loaded, to choose between two forms of it.
#pragma once

#include "sim/run/scenario.h"

namespace seedbed {

// Blocks. True if a run without faults passes.
bool passes_without_faults(const Scenario& scenario);

}  // namespace seedbed
