// Test binaries that a build tool runs at the same time, such as the packages of `go test`. Their
// tests share no memory, but they can meet in a port or a file.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/runners/test_runner.h"

namespace seedbed::runners {

// In the output of side_by_side(), a line with this text and a call's group precedes its output.
inline constexpr std::string_view kHeadingOfCall = "=== The tests of ";

// One command that makes all `calls`, at most `at_once` at a time. 0 means one for each processor.
SuiteTest side_by_side(const std::vector<SuiteTest>& calls, size_t at_once,
                       const std::filesystem::path& directory);

// Gives the batches of `tests` one outer batch, unless there is only one. The runner must read each
// result below a heading as one of id_in_outer_batch().
void put_in_outer_batch(std::vector<SuiteTest>& tests, size_t at_once,
                        const std::filesystem::path& directory);

}  // namespace seedbed::runners
