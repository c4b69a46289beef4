// The fixed host names by which the commands of a test template know their servers.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::programs {

// Further names of the nodes in a scenario with a template: ROLE for the first node of a role, and
// ROLE0, ROLE1 and so on for all of them, unless another role has that name.
std::vector<std::pair<std::string, NodeId>> role_host_names(const Setup& setup);

}  // namespace seedbed::programs
