// What the calm runs and the controls of a hunt have shown, as text and as JSON.
#pragma once

#include "sim/report/text.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// An entry for each calm run and control.
Json controls_json(const Hunt& hunt);
// Adds a line for the controls that were noticed, and one for each thing that was not tested.
void add_controls(Page& page, const Hunt& hunt);

}  // namespace seedbed
