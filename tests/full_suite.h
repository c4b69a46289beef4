// Long loops over seeds run only in the full suite: `tools/test --full`, or SEEDBED_FULL=1.
#pragma once

#include <cstdlib>

namespace seedbed {

// Call it outside of a run, in which the environment cannot be read.
inline bool is_full_suite() { return std::getenv("SEEDBED_FULL") != nullptr; }

}  // namespace seedbed
