// The tests of JUnit, whichever tool has built them. That tool's plugin has recorded a command of
// native_plugins/SeedbedSuite.java for each JVM of tests.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/runners/command_words.h"

namespace seedbed::runners {

// Blocks. Throws ConfigError.
std::vector<SuiteTest> list_junit_tests(const std::vector<TestBinary>& jvms,
                                        const std::string& runner, const SuiteRequest& request);

}  // namespace seedbed::runners
