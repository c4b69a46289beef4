// Fills in the fields that a recorded scenario lacks because its release did not have them yet.
#pragma once

#include "sim/run/scenario.h"

namespace seedbed {

// For the scenario of a trace or a reproducer. Without limits.follow_queues, it is of a release up
// to 0.6.0, and keeps the fixed deadlines of that release.
void fill_absent_limits(Scenario& recorded);

// For the scenario of a trace, whose verdict must not depend on today's defaults. It gets exactly
// the options that it has written. An absent option is 0, unless the option cannot be 0; then, and
// for an absent message, it gets its default.
void take_recorded_options(Scenario& recorded);

}  // namespace seedbed
