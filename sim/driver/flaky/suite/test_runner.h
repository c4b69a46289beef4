// TestRunner: what a suite needs to know about one way to run tests. A new runner is a file like
// google_test_runner.cc, and a row in test_runner.cc.
//
//   const SuiteRequest request = suite_request_of(command);
//   for (const SuiteTest& test : test_runner_for(request, "").list(request)) ...
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

using CommandWords = std::vector<std::string>;

struct SuiteTest {
  std::string group;  // its package, binary or file
  std::string name;
  CommandWords command;  // runs this test alone, given settings_of()
  std::filesystem::path directory;
  // For options.exec.runner and options.exec.test. Both are empty if the exit status says all.
  std::string runner = {};
  std::string id = {};
  bool is_skipped = false;  // as the listing says
  // If it is not empty, the entry stands for a group whose tests could not be listed.
  std::string listing_error = {};
  bool is_built = false;  // by the suite's command, so that its binary ages with each edit
};

struct SuiteRequest {
  CommandWords launcher;         // `env` with its assignments; as a rule empty
  CommandWords command;          // what follows the launcher
  std::filesystem::path folder;  // for binaries and helpers; it outlasts the suite
  Scenario scenario;             // of `exec`, with the user's settings
  std::function<void(const std::string&)> warn = [](const std::string& /*sentence*/) {};
  mutable std::optional<std::string> version = {};  // the cache of answer_to_version()
};

struct TestRunner {
  std::string_view name;  // in --suite=NAME
  // Blocks. It may ask the command for its version.
  bool (*recognises)(const SuiteRequest& request);
  // Blocks. Builds natively, and lists in a simulation the tests that the command selects. Throws
  // ConfigError.
  std::vector<SuiteTest> (*list)(const SuiteRequest& request);
  bool shares_start = false;  // its tests have one command, whose plugin asks which one to run
};

TestRunner go_test_runner();
TestRunner cargo_test_runner();
TestRunner rust_test_runner();
TestRunner pytest_runner();
TestRunner google_test_runner();
TestRunner maven_test_runner();
TestRunner node_test_runner();

// Splits the launcher from the user's `command`. Throws ConfigError if it cannot run.
SuiteRequest suite_request_of(const CommandWords& command);

// Blocks. The runner of that `name`, or without one the runner that recognises the command. Throws
// ConfigError.
TestRunner test_runner_for(const SuiteRequest& request, std::string_view name);

// The arguments of --set that select `test`. `max_stall_ms` is 0 for the user's own limit.
std::vector<std::string> settings_of(const SuiteTest& test, int max_stall_ms = 0);
// `scenario` with the command, the directory and the settings of `test`.
Scenario scenario_of(const SuiteTest& test, Scenario scenario, int max_stall_ms = 0);

}  // namespace seedbed
