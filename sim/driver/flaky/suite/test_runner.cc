#include "sim/driver/flaky/suite/test_runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/child/command.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"

namespace seedbed {

SuiteRequest suite_request_of(const CommandWords& command) {
  const auto is_assignment = [](const std::string& word) {
    return word.find('=') != std::string::npos && !word.starts_with('-');
  };
  const std::string line = in_single_quotes(command.front(), R"('"'"')");
  if (const std::string complaint = complaint_about({.line = line}); !complaint.empty())
    throw ConfigError(complaint);
  auto program = std::find_if_not(command.begin() + 1, command.end(), is_assignment);
  if (program == command.begin() + 1 || program == command.end()) program = command.begin();
  return {.launcher = {command.begin(), program}, .command = {program, command.end()}};
}

TestRunner test_runner_for(const SuiteRequest& request, std::string_view name) {
  // Those that only read a file come before those that ask.
  const std::array runners{go_test_runner(), google_test_runner(), rust_test_runner(),
                           cargo_test_runner(), pytest_runner()};
  std::vector<std::string_view> names;
  for (const TestRunner& runner : runners) {
    if (name.empty() ? runner.recognises(request) : runner.name == name) return runner;
    names.push_back(runner.name);
  }
  if (!name.empty())
    throw ConfigError(fmt::format("--suite={}: expected one of {}", name, join_with(names, ", ")));
  throw ConfigError(fmt::format(
      "--suite: this command of {} is not `go test`, `cargo test` or pytest, nor a test binary of "
      "Go, Rust or GoogleTest. If it wraps one, write --suite=KIND, with one of {}",
      request.command.front(), join_with(names, ", ")));
}

}  // namespace seedbed
