// The rule of check_regression() for users' programs; regress.h describes it.
#pragma once

#include "sim/explore/reproducer/regress.h"

namespace seedbed {

// True if the run fails as the recorded one did.
bool shows_recorded_bug(const RunResult& run, const Reproducer& reproducer);

RegressionResult check_program_regression(Runner& runner, const Reproducer& reproducer,
                                          const Scenario& present,
                                          const RegressionOptions& options);

}  // namespace seedbed
