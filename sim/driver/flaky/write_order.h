// Finds two writes to one file that a failing run makes in another order than a passing one. That
// explains a race where no stall can name a line, as in the thread pool of Node.js.
#pragma once

#include <functional>
#include <string>

#include "sim/run/run.h"

namespace seedbed {

// A sentence about the last such pair; empty if there is none. Calls `run_calmly` at most once, for
// the same seed without stalls and preemptions.
std::string swapped_writes(const RunResult& failing, const std::function<RunResult()>& run_calmly);

}  // namespace seedbed
