// Reads the report that a runtime or a test runner prints when a program fails.
//
//   Diagnosis diagnosis;
//   read_crash_report("t: pool.c:12: take: Assertion `size > 0' failed.\n", diagnosis);
//   diagnosis.site   // "pool.c, take: size > 0"
//
// The result only tells failures apart. Whether a run fails never depends on it.
#pragma once

#include <string_view>

#include "sim/check/checker.h"

namespace seedbed::programs {

// Sets the `test`, `exception` and `site` that the end of a program's `output` names.
void read_crash_report(std::string_view output, Diagnosis& diagnosis);

}  // namespace seedbed::programs
