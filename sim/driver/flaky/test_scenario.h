// Turns a test of a runner into a scenario of `exec`.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/runners/test_runner.h"
#include "sim/run/scenario.h"

namespace seedbed {

// The arguments of --set that select `test`. `max_stall_ms` is 0 for the user's own limit.
std::vector<std::string> settings_of(const runners::SuiteTest& test, int max_stall_ms = 0);
// `scenario` with the command, the directory and the settings of `test`.
Scenario scenario_of(const runners::SuiteTest& test, Scenario scenario, int max_stall_ms = 0);

}  // namespace seedbed
