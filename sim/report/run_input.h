// The part of a report's input that follows from the run alone.
#pragma once

#include <span>

#include "sim/report/report.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

// `scenario` is resolved. `script` is the one that the run has followed, or null. The result refers
// to the other arguments.
ReportInput input_of_run(const Scenario& scenario, const RunResult& result,
                         std::span<const StoredEvent> events, const run::Script* script);

// Formats a script as readable lines.
std::vector<std::string> schedule_of(const run::Script& script);

}  // namespace seedbed
