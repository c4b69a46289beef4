// Enters the failures of `exec` into a store, where `list findings` shows them.
#pragma once

#include "sim/driver/flaky/search.h"
#include "tools/cli/common/context.h"
#include "tools/cli/exec/arguments.h"

namespace seedbed {

// For the store of --store, or the default one. Throws ConfigError if the former cannot be opened.
// The result refers to both parameters.
KeptFailures failures_in_store(const ExecArguments& arguments, const Context& context);

}  // namespace seedbed
