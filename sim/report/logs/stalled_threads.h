// The section of a failure's report that says which threads stalled, and where.
#pragma once

#include "sim/report/report.h"
#include "sim/report/text.h"

namespace seedbed {

// Shows the last few stalls that began before the event `until`, and nothing if there are none.
void stalled_threads(Page& page, const ReportInput& input, EventIndex until, const Ink& ink);

}  // namespace seedbed
