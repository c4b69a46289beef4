// The faults of a scenario that asks for `defaults`, as those of pytest and `go test` do. Real
// servers get the doses of sim/programs/plan/default_faults.h.
#pragma once

#include <string>
#include <vector>

#include "sim/compose/tree.h"

namespace seedbed::compose_file {

// Replaces the keys `defaults` and `required_faults` of `scenario` by the fields that they stand
// for, as docs/reference/scenarios.md says. A field that is present keeps its value, even null.
// Returns the added faults. Throws ConfigError.
std::vector<std::string> add_default_faults(Tree& scenario);

}  // namespace seedbed::compose_file
