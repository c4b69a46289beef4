// The checks of `seedbed exec`. Each way to fail has its own, so that shrinking cannot turn a
// deadlock into a failed assertion.
#pragma once

#include <vector>

#include "sim/programs/node/breakdown.h"
#include "sim/run/protocol.h"

namespace seedbed::servers {

// Appends those checks. Of the other `specs`, only Assertions then applies to `seedbed exec`.
void add_exec_checks(std::vector<CheckSpec>& specs, const programs::Dialect& dialect);

}  // namespace seedbed::servers
