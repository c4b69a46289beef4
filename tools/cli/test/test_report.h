// TestReport: the result of a test, with what its output needs beside it.
#pragma once

#include <optional>
#include <string>

#include "sim/driver/test/test_plan.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

struct TestReport : TestResult {
  std::string report = {};        // of the failing run, with its diagram; may be empty
  std::optional<Hunt> hunt = {};  // empty if the test ended before its hunt
};

// Blocks, and forks. `hunt` is that of `plan`. The caller holds an InterruptGuard.
TestReport run_and_report(TestPlan plan, Hunt hunt, const Context& context);

}  // namespace seedbed
