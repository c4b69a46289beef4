// seedbed exec: runs any command in virtual time, once or with many seeds.
#pragma once

#include "tools/cli/exec/arguments.h"

namespace seedbed {

// Blocks. Returns the exit code, which for a single run is the command's own.
int run_exec(const ExecArguments& arguments, const Context& context);

}  // namespace seedbed
