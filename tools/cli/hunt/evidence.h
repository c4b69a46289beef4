// The evidence of a hunt of programs: what its runs did to each node, and what the checks saw.
#pragma once

#include "sim/report/text.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// An entry for each scenario with programs.
Json evidence_json(const Hunt& hunt);
// Adds the short summary for the terminal.
void add_evidence(Page& page, const Hunt& hunt);

}  // namespace seedbed
