// What a checker of the user's own reads. docs/reference/workloads.md specifies it.
#pragma once

#include <string>

#include "sim/programs/checks/records_view.h"

namespace seedbed::programs {

// One line of JSON, without its newline.
std::string checker_input(const RecordsView& run);

}  // namespace seedbed::programs
