// TestResults: how the tests of one run have ended, as their runner reports it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::runners {

enum class TestEnd : uint8_t { kAbsent, kSkipped, kPassed, kFailed };

struct TestResult {
  std::string id;
  TestEnd end = TestEnd::kAbsent;
  // The fields of a Diagnosis, if a plugin has described the failure.
  std::string test = {};
  std::string exception = {};
  std::string site = {};
  std::string place = {};
};

struct TestResults {
  // A test that ran several times has the last of its ends in the order of TestEnd.
  TestEnd end_of(std::string_view id) const;
  // The ids of the tests that have passed or failed.
  std::vector<std::string> tests_that_ran() const;
  // Null if no test has failed.
  const TestResult* first_failure() const;

  bool is_known = false;  // the runner has reported, be it that no test ran
  std::vector<TestResult> tests = {};
};

// The format of the plugins: a line of JSON for each result, with the fields of TestResult, but
// "outcome" for its end. A line without an outcome only makes the results known.
TestResults read_result_lines(std::string_view text);
std::string result_lines_of(const TestResults& results);

// The text of that field, if `json` is an object that has one.
std::string text_in_json(std::string_view json, const char* field);

}  // namespace seedbed::runners
