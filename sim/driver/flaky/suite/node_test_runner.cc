// `node --test`, also behind a script of npm. See "Test runner execution model" and "Custom
// reporters" in the documentation of node:test.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/guest/files/record_file.h"

namespace seedbed {
namespace {

// Whether a script of a package runs `node --test` shows only when it runs.
bool is_node_test(const SuiteRequest& request) {
  const CommandWords& words = request.command;
  const bool has_flag = std::ranges::count(words, "--test") > 0;
  std::string line;
  std::getline(std::ifstream(program_of(request)), line);
  if (line.starts_with("#!") && line.ends_with("node")) {
    return has_flag ||
           (words.size() > 1 && (words[1] == "test" || words[1] == "t" || words[1] == "run"));
  }
  // Node.js answers "v20.11.0", also behind a version manager. Cargo has such a flag too.
  return has_flag &&
         answer_to_version({.launcher = request.launcher, .command = {words[0]}}).starts_with('v');
}

std::vector<TestBinary> files_of_node_tests(const SuiteRequest& request) {
  const CallRecorder recorder(request.folder, /*copies_binaries=*/false);
  const std::string options =
      fmt::format("NODE_OPTIONS=--require=\"{}\" {}",
                  recorder.add_file("record_node.cjs", native_plugins().at("record_node.cjs")),
                  variable_of(request, "NODE_OPTIONS"));
  try {
    CallRecorder::run(joined_words({with_variables(request.launcher, {options}), request.command}));
  } catch (const ConfigError&) {
    if (recorder.calls().empty()) throw;
    request.warn(
        "the command failed after it had named its files of tests, as it does at a threshold of "
        "coverage. Any tests of its later steps are left out");
  }
  if (recorder.calls().empty()) {
    throw ConfigError(
        "--suite: the command has started no file of tests with `node --test`. With another "
        "runner, hunt in one test: "
        "seedbed exec --seeds 100 -- RUNNER ARGUMENTS_FOR_ONE_TEST");
  }
  return recorder.calls();
}

// node:test knows its tests only while it runs them, so the listing runs the whole file.
void add_node_tests(TestBinary file, const SuiteRequest& request, std::vector<SuiteTest>& tests) {
  file.group = std::filesystem::path(file.arguments.back())
                   .lexically_proximate(std::filesystem::current_path());
  const std::string path = fmt::format("{}/seedbed_node.cjs", guest::kRecordFolder);
  const CommandWords plugin{"--require=" + path, "--test-reporter=" + path};
  const Listing listing =
      run_listing(file.call("node", joined_words({plugin, file.arguments})), request);
  // Node.js counts a file without tests as one test. So does a file that crashes or hangs.
  if (!listing.report.contains("tests") || listing.report["tests"].empty())
    return tests.push_back(file.call("", file.arguments, "(all tests)"));
  take_option(file.arguments, "--test-name-pattern");
  for (const WorkerJson& entry : listing.report["tests"]) {
    const std::string pattern = "--test-name-pattern=" + entry.value("pattern", "");
    tests.push_back(
        listed_test(entry, file.call("node", joined_words({plugin, {pattern}, file.arguments}))));
  }
}

std::vector<SuiteTest> list_node_tests(const SuiteRequest& request) {
  std::vector<SuiteTest> tests;
  for (const TestBinary& file : files_of_node_tests(request)) add_node_tests(file, request, tests);
  return tests;
}

}  // namespace

TestRunner node_test_runner() { return {"node", is_node_test, list_node_tests}; }

}  // namespace seedbed
