// memory_store() with options whose defaults are not zero, and with declared ranges.
#pragma once

#include <string_view>

#include "sim/run/scenario.h"
#include "tests/engine/run/test_options.pb.h"

namespace seedbed {

// A scenario of that protocol with the text `more`, which begins on line 2 of the file "s".
// `batch` is 0..100, `replicas` is 1..9 and must divide the number of servers.
Scenario tunable_scenario(std::string_view more);
Scenario parse_tunable(std::string_view text);

// The message of the ConfigError that tunable_scenario() throws; empty if it throws none.
std::string complaint_about_scenario(std::string_view more);

const test::StoreOptions& store_options(const Scenario& scenario);

}  // namespace seedbed
