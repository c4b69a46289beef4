// The host names that nodes have by their roles.
#pragma once

#include <string>

#include "sim/programs/network/node_network.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// Further names of the nodes: ROLE and its aliases for the first node of a role, and
// ROLE0, ROLE1 and so on for all of them, unless another role or a node has that name.
// Containers have Docker's names too, and all replicas share ROLE and its aliases.
HostNames role_host_names(const Setup& setup, const ProgramPlan& plan);

// What `hostname` prints on `node`, whose role is a container.
std::string hostname_of_container(const RolePlan& role, NodeId node);

}  // namespace seedbed::programs
