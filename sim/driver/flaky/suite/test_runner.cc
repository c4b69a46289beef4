#include "sim/driver/flaky/suite/test_runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/child/command.h"
#include "sim/child/quoted_word.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/search.h"
#include "sim/run/roles/exec_names.h"

namespace seedbed {

SuiteRequest suite_request_of(const CommandWords& command) {
  const auto is_assignment = [](const std::string& word) {
    return word.find('=') != std::string::npos && !word.starts_with('-');
  };
  const std::string line = in_single_quotes(command.front(), R"('"'"')");
  if (const std::string complaint = complaint_about({.line = line}); !complaint.empty())
    throw ConfigError(complaint);
  auto program = std::find_if_not(command.begin() + 1, command.end(), is_assignment);
  if (std::filesystem::path(command.front()).filename() != "env" || program == command.end() ||
      program->starts_with('-'))
    program = command.begin();
  return {.launcher = {command.begin(), program}, .command = {program, command.end()}};
}

TestRunner test_runner_for(const SuiteRequest& request, std::string_view name) {
  // Those that only read a file come before those that ask.
  const std::array runners{go_test_runner(),   google_test_runner(), rust_test_runner(),
                           node_test_runner(), pytest_runner(),      maven_test_runner(),
                           cargo_test_runner()};
  std::vector<std::string_view> names;
  for (const TestRunner& runner : runners) {
    if (name.empty() ? runner.recognises(request) : runner.name == name) return runner;
    names.push_back(runner.name);
  }
  if (!name.empty())
    throw ConfigError(fmt::format("--suite={}: expected one of {}", name, join_with(names, ", ")));
  throw ConfigError(fmt::format(
      "--suite: this command of {0} is not `go test`, `cargo test`, `mvn test`, `node --test` or "
      "pytest, nor a test binary of Go, Rust or GoogleTest. If it wraps one, write --suite=KIND, "
      "with one of {1}. Otherwise hunt in one test, which the runner's own arguments select: "
      "seedbed exec --seeds 100 -- {0} ARGUMENTS_FOR_ONE_TEST",
      request.command.front(), join_with(names, ", ")));
}

std::vector<std::string> settings_of(const SuiteTest& test, int max_stall_ms) {
  std::vector<std::string> settings;
  if (!test.runner.empty())
    settings = {"options.exec.runner=" + test.runner, "options.exec.test=" + test.id};
  if (exec_names::has_plugin(test.runner)) settings.emplace_back("options.exec.seeds_per_start=1");
  if (max_stall_ms > 0) settings.push_back(setting_of_max_stall(max_stall_ms));
  return settings;
}

Scenario scenario_of(const SuiteTest& test, Scenario scenario, int max_stall_ms) {
  scenario.data.set_command(without_placeholders(line_of_words(test.command)));
  scenario.data.set_directory(test.directory.string());
  set_fields(scenario, settings_of(test, max_stall_ms));
  return scenario;
}

}  // namespace seedbed
