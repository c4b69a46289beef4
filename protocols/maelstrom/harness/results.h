// The results of a test: Maelstrom's checkers over its record, as results.edn has them.
#pragma once

#include "protocols/maelstrom/harness/driver.h"

namespace seedbed::maelstrom::harness {

// Runs all checkers. If the test was cut short, the workload's own checker is left out.
Analysis analyze(const Record& record, const Workload& workload, const Settings& settings);

}  // namespace seedbed::maelstrom::harness
