// The rule of check_regression() for users' programs; regress.h describes it.
#pragma once

#include "sim/explore/reproducer/regress.h"

namespace seedbed {

RegressionResult check_program_regression(Runner& runner, const Reproducer& reproducer,
                                          const Scenario& present,
                                          const RegressionOptions& options);

}  // namespace seedbed
