// A run of programs is a function of its arguments, so the code that makes one has no mutable
// global but those that global_rules.cc lists, each with its reason.
#pragma once

#include <string_view>
#include <vector>

#include "tests/tidy/finding.h"

namespace seedbed::tidy {

// The mutable globals and statics that a file of sim/os, sim/programs or
// sim/driver defines. The message of each finding is the variable's name.
Findings mutable_globals(const SourceFile& file);

// Finds those that the list lacks, and the rows of the list that name none.
Findings check_mutable_globals(const std::vector<SourceFile>& tree);

}  // namespace seedbed::tidy
