// Finds the file and line of a failed assertion in the source of a user's program.
#pragma once

#include <string_view>

#include "sim/run/scenario.pb.h"
#include "tools/cli/ci/alert.h"

namespace seedbed {

struct CheckFailure {
  std::string_view check;
  std::string_view message;  // as in "c2 (customer) found it false at bank.py:27"
};

// Programs report only the base name of a file. It is looked for among the words of the commands,
// below their directories, and then in their repository. The result has no file if the message
// names no line, or if no file or several could be meant.
SourceLine source_line_of(const CheckFailure& failure, const run::Scenario& scenario);

}  // namespace seedbed
