// The binaries of GoogleTest. See "Selecting Tests" in its advanced guide.
#include <algorithm>

#include "sim/core/strings.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"

namespace seedbed {
namespace {

// A binary has the library's help, or else it imports the function that registers tests.
bool is_google_test_binary(const SuiteRequest& request) {
  const std::string path = program_of(request);
  return binary_contains(path, "--gtest_list_tests") ||
         binary_contains(path, "_ZN7testing8internal23MakeAndRegisterTestInfo");
}

// A filter has no escapes, but '?' matches the characters that have a meaning in it.
std::string google_test_filter(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return c == ':' || c == '-' || c == '*'; }, '?');
  return "--gtest_filter=" + name;
}

// The list has a line "Suite." for each suite, and then a line "  Name" for each of its tests. Both
// may end in a comment with a parameter.
std::vector<SuiteTest> list_google_tests(const SuiteRequest& request) {
  TestBinary binary = binary_of(request);
  const NativeAnswer answer =
      ask_natively(binary.command_with(joined_words({binary.arguments, {"--gtest_list_tests"}})),
                   binary.directory);
  if (!answer.error.empty()) return {binary.unlisted(answer.error)};
  take_option(binary.arguments, "--gtest_filter");
  take_option(binary.arguments, "--gtest_color");
  std::vector<SuiteTest> tests;
  std::string suite;
  for (const std::string& line : split_words(answer.output, "\n")) {
    const std::string text = line.substr(0, line.find("  # "));
    if (!text.starts_with("  ")) {
      suite = text.ends_with('.') ? text : "";
    } else if (!suite.empty()) {
      const std::string name = suite + text.substr(2);
      tests.push_back(
          {binary.group, name,
           binary.command_with(joined_words({binary.arguments, {google_test_filter(name)}})),
           binary.directory});
    }
  }
  return tests;
}

bool was_google_test_skipped(const SuiteTest& /*test*/, std::string_view output) {
  return output.find("[  PASSED  ] 0 tests.") != output.npos;
}

}  // namespace

TestRunner google_test_runner() {
  return {"gtest", is_google_test_binary, list_google_tests, was_google_test_skipped};
}

}  // namespace seedbed
