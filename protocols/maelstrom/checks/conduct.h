// The checks that apply to every workload.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

// Checks that the program runs and follows the protocol. A failure here explains any other failure,
// so these come first.
std::vector<CheckSpec> checks_of_conduct();
// Checks of availability, progress and the number of messages.
std::vector<CheckSpec> checks_of_service();

}  // namespace seedbed::maelstrom
