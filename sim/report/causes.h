// What led to a failure, as a table: its faults and, for a run without a diagram, its facts.
#pragma once

#include "sim/report/failure_story.h"

namespace seedbed {

// True if the table lists the facts. The packets of real servers make a poor diagram.
bool has_table_of_facts(const ReportInput& input);

// With `style.details`, more faults are listed, and operations stand in for their HTTP requests.
void write_causes(Page& page, const ReportInput& input, const ReportStyle& style);

}  // namespace seedbed
