// The table of all test runners. Each function is in the file of its runner.
#pragma once

#include <array>

#include "sim/programs/runners/test_runner.h"

namespace seedbed::runners {

TestRunner go_runner(), google_test_runner(), rust_runner(), jest_runner(), vitest_runner(),
    node_runner(), pytest_runner(), nextest_runner(), ctest_runner(), maven_runner(),
    gradle_runner(), cargo_runner(), unittest_runner();

// Runners that recognise a command from its files come first. The others run it with --version.
inline constexpr std::array kRunnerTable{
    go_runner,    google_test_runner, rust_runner,   jest_runner,    vitest_runner,
    node_runner,  unittest_runner,    pytest_runner, nextest_runner, ctest_runner,
    maven_runner, gradle_runner,      cargo_runner};

}  // namespace seedbed::runners
