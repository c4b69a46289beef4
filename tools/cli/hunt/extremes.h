// hunt --extremes: what the runs have seen at most, as text and as JSON.
#pragma once

#include <string>

#include "tools/cli/hunt/report.h"

namespace seedbed {

// A table for each kind of thing, what is mild first, and below it what never occurred.
std::string extremes_text(const Hunt& hunt);

// {"raft": [{"subject": "message", "name": ..., ...}]}: by protocol.
Json extremes_json(const Hunt& hunt);

}  // namespace seedbed
