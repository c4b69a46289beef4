// The result of `seedbed test`, for people and for programs.
#pragma once

#include <string>

#include "tools/cli/common/exit_code.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/test/test_report.h"

namespace seedbed {

Json test_json(const TestReport& test, const Selection& selection, const Context& context);
std::string test_text(const TestReport& test, const Selection& selection, const Context& context);
// A case for each kept reproducer, one for the seeds, and a skipped one for each warning.
std::string test_junit(const TestReport& test, const Selection& selection, const Context& context);
ExitCode exit_code_of_test(const TestReport& test);

}  // namespace seedbed
