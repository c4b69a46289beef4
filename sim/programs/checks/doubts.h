// Doubts: ways in which a run may have tested less than its author thinks. Sound tests can have
// them too, so they are no gaps. A hunt names those that all its runs had.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/programs/checks/records_view.h"

namespace seedbed::programs {

// Call it after the last event.
void add_doubts(const RecordsView& run, std::map<std::string, uint64_t>& signs);

}  // namespace seedbed::programs
