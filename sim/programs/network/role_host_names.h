// The host names that nodes have by their roles.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::programs {

// Further names of the nodes: ROLE for the first node of a role, and
// ROLE0, ROLE1 and so on for all of them, unless another role or a node has that name.
std::vector<std::pair<std::string, NodeId>> role_host_names(const Setup& setup);

}  // namespace seedbed::programs
