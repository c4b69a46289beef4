// What a checker of the user's own reads. docs/reference/workloads.md specifies it.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/checks/records_view.h"

namespace seedbed::programs {

// One line of JSON, without its newline.
std::string checker_input(const RecordsView& run);
// Inputs in which the results and observations are falsified, each in another way. A checker that
// accepts them all does not look at what the servers answered.
std::vector<std::string> forged_checker_inputs(const RecordsView& run);

}  // namespace seedbed::programs
