// The part of `seedbed compare` that serves --save-costs and --check-costs.
#pragma once

#include "tools/cli/run/compare_sweep.h"

namespace seedbed {

// Blocks. Measures the costs, saves or checks them, and returns the exit code. Throws ConfigError
// before it measures anything if an argument or the table is wrong.
int compare_costs(CompareArguments arguments, const Context& context);

}  // namespace seedbed
