// Reads the report that a runtime or a test runner prints when a program fails.
//
//   Diagnosis diagnosis;
//   read_crash_report("t: pool.c:12: take: Assertion `size > 0' failed.\n", diagnosis);
//   diagnosis.site   // "pool.c, take: size > 0"
//
// The result only tells failures apart. Whether a run fails never depends on it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/check/checker.h"

namespace seedbed::programs {

// Sets the `test`, `exception` and `site` that the end of a program's `output` names.
void read_crash_report(std::string_view output, Diagnosis& diagnosis);

// `text` on one line, in which long words with digits become "#". Those are mostly identifiers,
// which differ in each run. Statuses and error numbers are shorter.
std::string without_identifiers(std::string_view text);

// Keeps as much of the end of a program's output as a report may take.
class OutputTail {
 public:
  static constexpr size_t kBytes = 64 << 10;

  void append(std::string_view bytes);
  std::string_view last(size_t bytes = kBytes) const;

 private:
  std::string text_;
};

}  // namespace seedbed::programs
