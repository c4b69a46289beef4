// The short forms `never_logged`, `no_rows` and `tests` of the top-level x-seedbed.
#pragma once

#include <optional>
#include <vector>

#include "sim/programs/compose/project.h"

namespace seedbed::compose_file {

// The fields of a scenario for `entry`, if it is one of those. Throws ConfigError.
std::optional<Tree> invariant_fields(const Tree& entry, const std::vector<Service>& services);

}  // namespace seedbed::compose_file
