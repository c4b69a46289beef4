// The third stage of the loader. It expands databases, the kit and declared HTTP, fills in the
// absent fields from default_table.h, and adds the default faults. A lean program has stand-ins,
// because it does not generate the schemas of programs.
#pragma once

#include <string>
#include <vector>

#include "sim/driver/load/draft.h"
#include "sim/driver/load/settings.h"

namespace seedbed {

// Returns the kinds of fault that need not fire, because the user has not asked for them. Throws
// ConfigError.
std::vector<std::string> complete(Draft& draft, const Adjustments& adjustments);

// The first half of that: the defaults that a text file with the same fields would not get.
std::vector<std::string> add_defaults_of_source(Draft& draft);

}  // namespace seedbed
