// What the runners with a plugin share. docs/decisions/0029-snapshots.md describes the exchange.
//
// A plugin asks TestGate for a test, runs that one, and writes its result to the report. If no test
// is named, it reports the list of tests. With the variable kOrderVariable, it runs all the tests
// that are named, or else all, and appends each result to the file of results.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/programs/runners/json.h"
#include "sim/programs/runners/test_runner.h"

namespace seedbed::runners {

// "0" keeps the order of the user's command. Any other number is the seed of a shuffle.
inline constexpr char kOrderVariable[] = "SEEDBED_TEST_ORDER";
// The assignment to it.
std::string order_variable(const TestOrder& order);

// By the names of their files: the plugins that run or are compiled outside of the simulation, and
// those that a run finds in /proc/seedbed.
std::map<std::string, std::string> native_plugins();
std::map<std::string, std::string> simulated_plugins();

// The test that one `entry` of a plugin's list describes. `all` has the remaining fields.
SuiteTest listed_test(const Json& entry, SuiteTest all);

// Blocks. The report of `all`, which has a list "tests". Throws ConfigError if there is none.
Json list_with_plugin(const SuiteTest& all, const SuiteRequest& request);

TestResults read_plugin_results(const RunnerOutput& output);

}  // namespace seedbed::runners
