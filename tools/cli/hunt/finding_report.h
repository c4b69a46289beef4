// Runs a finding again, for the report that a hunt shows of it.
#pragma once

#include <string>

#include "tools/cli/hunt/report.h"

namespace seedbed {

// Blocks, and forks. Returns the report without its verdict and next steps. It is empty if the
// finding has no run to show, such as a crash of the code under test, or if it does not repeat.
std::string report_of_finding(const Hunt& hunt, const CampaignFinding& finding,
                              const Context& context);

}  // namespace seedbed
