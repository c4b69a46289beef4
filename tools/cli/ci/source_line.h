// Finds the file and line of a failed assertion in the source of a user's program.
#pragma once

#include <string_view>

#include "sim/check/checker.h"
#include "sim/run/scenario.pb.h"
#include "tools/cli/ci/alert.h"

namespace seedbed {

// Programs report only the base name of a file. It is looked for among the words of the commands,
// below their directories, and then in their repository. The result has no file if the diagnosis
// names no line, or if no file or several could be meant.
SourceLine source_line_of(std::string_view check, const Diagnosis& diagnosis,
                          const run::Scenario& scenario);

}  // namespace seedbed
