// The binaries of GoogleTest. See "Selecting Tests" in its advanced guide.
#include <algorithm>

#include "sim/core/strings.h"
#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/guest/stalls/test_gate.h"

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
  const Listing listing = run_listing(
      binary.call("gtest", joined_words({binary.arguments, {"--gtest_list_tests"}})), request);
  if (!listing.error.empty()) return {binary.unlisted(listing.error)};
  binary.launcher = with_variables(
      binary.launcher, {"GTEST_OUTPUT=json:" + std::string(guest::TestGate::kReportFile)});
  take_option(binary.arguments, "--gtest_filter");
  take_option(binary.arguments, "--gtest_color");
  std::vector<SuiteTest> tests;
  std::string suite;
  for (const std::string& line : listing.lines) {
    const std::string text = line.substr(0, line.find("  # "));
    if (!text.starts_with("  ")) {
      suite = text.ends_with('.') ? text : "";
    } else if (!suite.empty()) {
      const std::string name = suite + text.substr(2);
      tests.push_back(
          binary.call("gtest", joined_words({binary.arguments, {google_test_filter(name)}}), name));
    }
  }
  return tests;
}

}  // namespace

TestRunner google_test_runner() { return {"gtest", is_google_test_binary, list_google_tests}; }

}  // namespace seedbed
