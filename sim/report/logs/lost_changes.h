// The section of a failure's report that says what power cuts lost in the data directories of real
// servers. It repeats the remarks that sim/programs/disk/loss_log.h adds to the nodes' logs.
#pragma once

#include "sim/report/report.h"
#include "sim/report/text.h"

namespace seedbed {

// Shows the last few losses up to the event `until`, and nothing if there are none.
void lost_changes(Page& page, const ReportInput& input, EventIndex until, const Ink& ink);

}  // namespace seedbed
