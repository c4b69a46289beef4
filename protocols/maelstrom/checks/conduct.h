// The checks of every program, whatever its workload.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

// That it runs and speaks the protocol. They explain whatever else goes wrong, so they come first.
std::vector<CheckSpec> checks_of_conduct();
// That it answers, and what that may cost.
std::vector<CheckSpec> checks_of_service();

}  // namespace seedbed::maelstrom
