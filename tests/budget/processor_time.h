// Records what each test costs. With SEEDBED_PROCESSOR_TIME=FILE, every test adds the fields of
// its TestCost to that file as one row. tools/dev/suite/costs.py adds the rows up.
//
//   RecordProperty(kCountsFor, spec.name);   // a test of a protocol, outside the protocol's folder
#pragma once

#include <string_view>

namespace seedbed {

inline constexpr const char* kCountsFor = "protocol";
inline constexpr const char* kProcessorTimeVariable = "SEEDBED_PROCESSOR_TIME";

struct TestCost {
  std::string_view folder;    // below tests/
  std::string_view protocol;  // whose budget pays for the test; any other name has no budget
  double seconds = 0;
  std::string_view test;
};

// Processor time used so far by this process and the children that it waited for.
double processor_seconds();
void note_processor_time(const TestCost& cost);

}  // namespace seedbed
