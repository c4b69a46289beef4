// Writes coverage in the tracefile format of LCOV; see geninfo(1).
#pragma once

#include <string>
#include <vector>

#include "sim/os/supervisor/coverage/binary_coverage.h"

namespace seedbed::guest {

// One record for each source file, even if several binaries have it. Each count is 0 or 1.
std::string lcov_text(const std::vector<BinaryCoverage>& binaries);

}  // namespace seedbed::guest
