// hunt --extremes: the most extreme conditions that the runs reached, as text and as JSON.
#pragma once

#include <string>

#include "tools/cli/hunt/report.h"

namespace seedbed {

// One table per subject, least stressed rows first, followed by the situations that never occurred.
std::string extremes_text(const Hunt& hunt);

// {"raft": [{"subject": "message", "name": ..., ...}]}: by protocol.
Json extremes_json(const Hunt& hunt);

}  // namespace seedbed
