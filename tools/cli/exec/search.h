// The hunt of `seedbed exec`: finds the lowest failing seed, shrinks its run, and explains it.
#pragma once

#include "tools/cli/exec/report.h"

namespace seedbed {

// Blocks, and forks. Throws ConfigError for bad arguments.
ExecReport search_for_failure(const Scenario& scenario, const ExecArguments& arguments,
                              const Context& context);

}  // namespace seedbed
