// The evidence of a hunt of programs: what its runs did to each node, and what the checks saw.
#pragma once

#include "sim/report/text.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// An entry for each scenario with programs.
Json evidence_json(const Hunt& hunt);
// Adds what the runs have not exercised, and with `details` also what they have.
void add_evidence(Page& page, const Hunt& hunt, bool details);

}  // namespace seedbed
