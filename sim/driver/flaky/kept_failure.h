// Judges the present code by a reproducer of `exec`. docs/reference/commands/regress.md has the
// rules.
//
// The recorded stalls and their variants come first. Then the runner must confirm that the test has
// run. Last comes a hunt with new stalls, whose failures count only if they are of the recorded
// kind.
#pragma once

#include <cstdint>

#include "sim/driver/driver_context.h"
#include "sim/explore/reproducer/regress.h"

namespace seedbed {

// Blocks, and forks, so no Runner may be in use. `nearby` is as in RegressionOptions.
RegressionResult check_command_regression(const Reproducer& reproducer, const Scenario& present,
                                          uint32_t nearby, const DriverContext& context);

}  // namespace seedbed
