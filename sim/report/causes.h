// What led to a failure, as a table: its faults and, for a run without a diagram, its facts.
#pragma once

#include "sim/report/failure_story.h"
#include "sim/report/text.h"

namespace seedbed {

// True if the table lists the facts. The packets of real servers make a poor diagram.
bool has_table_of_facts(const ReportInput& input);

// With `style.details`, the table has more faults, and one row for each HTTP operation.
void write_causes(Page& page, const ReportInput& input, const ReportStyle& style);

// Returns one table of facts and faults, for a report whose diagram is too tall. The table has all
// facts. It has as many faults as fit in `height` lines, and at least one.
std::string short_table_of_facts(const ReportInput& input, const ReportStyle& style, size_t height);

}  // namespace seedbed
