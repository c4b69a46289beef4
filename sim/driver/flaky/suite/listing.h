// Asks a test runner for its tests inside the simulation, where their names may differ from the
// native ones: they can depend on the date, on random numbers and on the machine.
#pragma once

#include <string>
#include <vector>

#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/driver/flaky/worker_json.h"

namespace seedbed {

struct Listing {
  std::vector<std::string> lines;  // of stdout
  WorkerJson report;               // null unless the runner has written one
  std::string error;  // a phrase with the last lines that it printed; empty if it succeeded
};

// Blocks. Runs the command of `all`, which has no id, once and without stalls.
Listing run_listing(const SuiteTest& all, const SuiteRequest& request);

// The test that one `entry` of a plugin's list describes. `all` has the remaining fields.
SuiteTest listed_test(const WorkerJson& entry, SuiteTest all);

// Blocks. Does both for a runner whose tests share the command of `all`. Throws
// ConfigError if the plugin gives no list.
std::vector<SuiteTest> list_with_plugin(const SuiteTest& all, const SuiteRequest& request);

}  // namespace seedbed
