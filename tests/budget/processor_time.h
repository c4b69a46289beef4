// Records what the tests of each protocol cost. With SEEDBED_PROCESSOR_TIME=FILE every
// test adds a row: its protocol, seconds of processor time, its name. tools/dev/budgets
// adds them up and compares them with tests/budget/budgets.txt.
//
//   RecordProperty(kCountsFor, spec.name);   // a test of a protocol, outside the protocol's folder
#pragma once

#include <string_view>

namespace seedbed {

inline constexpr const char* kCountsFor = "protocol";

// Processor time used so far by this process and the children that it waited for.
double processor_seconds();
void note_processor_time(std::string_view whose, double seconds, std::string_view test);

}  // namespace seedbed
