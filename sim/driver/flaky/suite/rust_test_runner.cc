// `cargo test`, and the binaries that it builds. See the chapter "Tests" of the rustc book, and
// `target.<triple>.runner` in Cargo's reference.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/driver/flaky/worker_json.h"

namespace seedbed {
namespace {

bool has_rust_harness(const std::string& path) {
  return binary_contains(path, "RUST_TEST_NOCAPTURE") && binary_contains(path, "test result: ");
}

// The options without the filters, which are all the other words.
CommandWords rust_options_of(CommandWords words) {
  take_option(words, "--skip");
  CommandWords options;
  for (const char* name : {"--test-threads", "--shuffle-seed", "--logfile", "-Z"}) {
    if (const auto value = take_option(words, name)) options.insert(options.end(), {name, *value});
  }
  for (const std::string& word : words) {
    if (word.starts_with('-') && word != "--exact" && word != "--") options.push_back(word);
  }
  return options;
}

void add_rust_tests(TestBinary binary, std::vector<SuiteTest>& tests) {
  CommandWords& arguments = binary.arguments;
  take_option(arguments, "--format");
  take_option(arguments, "--color");
  std::erase(arguments, "--list");
  const NativeAnswer answer =
      ask_natively(binary.command_with(joined_words({{"--list", "--format=terse"}, arguments})),
                   binary.directory);
  if (!answer.error.empty()) return tests.push_back(binary.unlisted(answer.error));
  constexpr std::string_view kSuffix = ": test";
  const CommandWords options = rust_options_of(arguments);
  for (const std::string& line : split_words(answer.output, "\n")) {
    if (!line.ends_with(kSuffix)) continue;
    const std::string name = line.substr(0, line.size() - kSuffix.size());
    tests.push_back({binary.group, name,
                     binary.command_with(joined_words({options, {"--exact", name}})),
                     binary.directory});
  }
}

bool is_rust_test_binary(const SuiteRequest& request) {
  return has_rust_harness(program_of(request));
}

std::vector<SuiteTest> list_rust_tests(const SuiteRequest& request) {
  std::vector<SuiteTest> tests;
  add_rust_tests(binary_of(request), tests);
  return tests;
}

bool is_cargo_test(const SuiteRequest& request) {
  const CommandWords& words = request.command;
  const auto verb = std::ranges::find(words, "test");
  if (verb == words.end()) return false;
  return ask_natively(joined_words({request.launcher, {words.begin(), verb}, {"--version"}}), ".")
      .output.starts_with("cargo ");
}

std::vector<SuiteTest> list_cargo_tests(const SuiteRequest& request) {
  CommandWords words = request.command;
  const auto verb = std::ranges::find(words, "test");
  if (verb == words.end()) throw ConfigError("--suite=cargo: expected `cargo test`");
  const CallRecorder recorder(request.folder, /*copies_binaries=*/false);
  const std::string runner = WorkerJson::array({"sh", recorder.script()}).dump();
  // A runner of the user's for this machine would come before one for all targets.
  words.insert(verb + 1, {"--config=target.'cfg(all())'.runner=" + runner,
                          "--config=target.x86_64-unknown-linux-gnu.runner=" + runner});
  // This keeps rustdoc from running the documentation tests.
  if (std::ranges::count(words, "--") == 0) words.emplace_back("--");
  words.emplace_back("--list");
  std::vector<SuiteTest> tests;
  for (TestBinary& binary : recorder.record(joined_words({request.launcher, words}))) {
    const std::string file = std::filesystem::path(binary.path).filename();
    binary.group = file.substr(0, file.rfind('-'));  // without its hash
    std::erase(binary.arguments, "--list");
    if (has_rust_harness(binary.path)) {
      add_rust_tests(binary, tests);
    } else {  // with `harness = false`, the binary is one test
      tests.push_back(
          {binary.group, "main", binary.command_with(binary.arguments), binary.directory});
    }
  }
  for (SuiteTest& test : tests) test.is_built = true;
  return tests;
}

bool was_rust_test_skipped(const SuiteTest& /*test*/, std::string_view output) {
  const size_t summary = output.rfind("test result: ");
  return summary != output.npos && output.substr(summary).starts_with("test result: ok. 0 passed;");
}

}  // namespace

TestRunner rust_test_runner() {
  return {"rust", is_rust_test_binary, list_rust_tests, was_rust_test_skipped};
}

TestRunner cargo_test_runner() {
  return {"cargo", is_cargo_test, list_cargo_tests, was_rust_test_skipped};
}

}  // namespace seedbed
