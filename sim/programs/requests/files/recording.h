// Takes the example requests from the project's own tests.
//
//   if (examples_of(scenario)->from_tests()) scenario = with_requests_of_tests(scenario, seed);
#pragma once

#include <cstdint>

#include "sim/run/scenario.h"

namespace seedbed::examples {

// Makes one run without faults, in which the command of options.test_role runs once. Returns a deep
// copy of `resolved` without `from_tests`. After the requests of files, it has the different HTTP
// requests that the tests sent to the servers, in the order in which they began, and with their
// replies. Blocks; call it outside of any run. Throws ConfigError if the tests sent no plain HTTP.
Scenario with_requests_of_tests(const Scenario& resolved, uint64_t seed);

}  // namespace seedbed::examples
