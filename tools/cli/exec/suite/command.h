// seedbed exec --suite: hunts in each test of a test runner, and ranks those that fail.
#pragma once

#include "tools/cli/exec/arguments.h"

namespace seedbed {

// Blocks, and forks. Returns the exit code. Throws ConfigError for bad arguments.
int run_suite(const ExecArguments& arguments, const Context& context);

}  // namespace seedbed
