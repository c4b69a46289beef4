#include "sim/programs/runners/test_results.h"

#include <algorithm>
#include <array>
#include <set>

#include "sim/core/strings.h"
#include "sim/programs/runners/json.h"

namespace seedbed::runners {
namespace {

// In the order of TestEnd.
constexpr std::array<std::string_view, 4> kOutcomeNames{"absent", "skipped", "passed", "failed"};

}  // namespace

TestEnd TestResults::end_of(std::string_view id) const {
  TestEnd end = TestEnd::kAbsent;
  for (const TestResult& test : tests) end = test.id == id ? std::max(end, test.end) : end;
  return end;
}

std::vector<std::string> TestResults::tests_that_ran() const {
  std::set<std::string> ids;
  for (const TestResult& test : tests) {
    if (test.end >= TestEnd::kPassed) ids.insert(test.id);
  }
  return {ids.begin(), ids.end()};
}

const TestResult* TestResults::first_failure() const {
  const auto found = std::ranges::find(tests, TestEnd::kFailed, &TestResult::end);
  return found == tests.end() ? nullptr : &*found;
}

TestResults read_result_lines(std::string_view text) {
  TestResults results;
  for (const std::string& line : split_words(text, "\n")) {
    const Json fields = parse_json(line);
    if (!fields.is_object()) continue;
    results.is_known = true;
    const auto* const outcome = std::ranges::find(kOutcomeNames, text_of(fields, "outcome"));
    if (outcome == kOutcomeNames.end()) continue;
    results.tests.push_back({.id = text_of(fields, "id"),
                             .end = static_cast<TestEnd>(outcome - kOutcomeNames.begin()),
                             .test = text_of(fields, "test"),
                             .exception = text_of(fields, "exception"),
                             .site = text_of(fields, "site"),
                             .place = text_of(fields, "place")});
  }
  return results;
}

std::string result_lines_of(const TestResults& results) {
  std::string text = results.is_known ? "{}\n" : "";
  for (const TestResult& test : results.tests) {
    Json fields{{"id", test.id}, {"outcome", kOutcomeNames.at(static_cast<size_t>(test.end))}};
    if (!test.test.empty()) {
      fields.update({{"test", test.test},
                     {"exception", test.exception},
                     {"site", test.site},
                     {"place", test.place}});
    }
    text += fields.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
  }
  return text;
}

std::string text_in_json(std::string_view json, const char* field) {
  return text_of(parse_json(json), field);
}

}  // namespace seedbed::runners
