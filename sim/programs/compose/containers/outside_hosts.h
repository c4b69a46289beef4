// `hosts` in the top-level x-seedbed: stand-ins for hosts outside of the project, such as a payment
// service. Each is a command, or a table of fixed replies.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// Adds a role for each entry of `hosts`, and lets the services that `scenario` has start after
// them. Returns the names of those roles. Throws ConfigError.
std::vector<std::string> add_outside_hosts(const Tree& hosts, Tree& scenario);

}  // namespace seedbed::compose_file
