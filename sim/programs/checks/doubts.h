// Doubts: ways in which a run may have tested less than its author thinks. Sound tests can have
// them too, so they are no gaps. A hunt names those that all its runs had.
#pragma once

#include "sim/programs/checks/records_view.h"
#include "sim/run/evidence/run_evidence.h"

namespace seedbed::programs {

// Call it after the last event.
DoubtCounts doubts_in(const RecordsView& run);

}  // namespace seedbed::programs
