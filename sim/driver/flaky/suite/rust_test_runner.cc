// `cargo test`, and the binaries that it builds. See the chapter "Tests" of the rustc book, and
// `target.<triple>.runner` in Cargo's reference.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <set>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/report/text.h"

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

// `--list --format=terse` prints a line "NAME: test" for each test.
std::set<std::string> rust_tests_in(const std::vector<std::string>& lines) {
  constexpr std::string_view kSuffix = ": test";
  std::set<std::string> names;
  for (const std::string& line : lines) {
    if (line.ends_with(kSuffix)) names.insert(line.substr(0, line.size() - kSuffix.size()));
  }
  return names;
}

void add_rust_tests(TestBinary binary, const SuiteRequest& request, std::vector<SuiteTest>& tests) {
  CommandWords& arguments = binary.arguments;
  take_option(arguments, "--format");
  take_option(arguments, "--color");
  std::erase(arguments, "--list");
  const auto list = [&](const CommandWords& words) {
    return run_listing(binary.call("rust", joined_words({{"--list", "--format=terse"}, words})),
                       request);
  };
  const Listing listing = list(arguments);
  if (!listing.error.empty()) return tests.push_back(binary.unlisted(listing.error));
  const bool runs_ignored = std::ranges::count(arguments, "--ignored") +
                                std::ranges::count(arguments, "--include-ignored") >
                            0;
  const std::set<std::string> ignored =
      runs_ignored ? std::set<std::string>() : rust_tests_in(list({"--ignored"}).lines);
  const CommandWords options = rust_options_of(arguments);
  for (const std::string& name : rust_tests_in(listing.lines)) {
    tests.push_back(binary.call("rust", joined_words({options, {"--exact", name}}), name));
    tests.back().is_skipped = ignored.contains(name);
  }
}

bool is_rust_test_binary(const SuiteRequest& request) {
  return has_rust_harness(program_of(request));
}

std::vector<SuiteTest> list_rust_tests(const SuiteRequest& request) {
  std::vector<SuiteTest> tests;
  add_rust_tests(binary_of(request), request, tests);
  return tests;
}

// Cargo refuses the option, and prints the usage of its verb, also behind an alias such as `t`.
bool is_cargo_test(const SuiteRequest& request) {
  return std::ranges::any_of(
      split_words(answer_to_version(request), "\n"), [](const std::string& line) {
        return line.starts_with("Usage: ") && line.find("TESTNAME") != std::string::npos;
      });
}

// A variable replaces the user's runner, which --config would try to merge with this one.
void run_cargo(const SuiteRequest& request, const CallRecorder& recorder) {
  // Cargo splits the value at blanks, which this path of the script cannot have.
  const std::filesystem::path script = recorder.script();
  const std::unique_ptr<FILE, int (*)(FILE*)> folder(std::fopen(script.parent_path().c_str(), "re"),
                                                     std::fclose);
  if (folder == nullptr) throw ConfigError(script.parent_path().string() + " cannot be opened");
  CommandWords runners;
  for (const char* library : {"GNU", "MUSL"}) {
    runners.push_back(
        fmt::format("CARGO_TARGET_X86_64_UNKNOWN_LINUX_{}_RUNNER=sh /proc/{}/fd/{}/{}", library,
                    getpid(), fileno(folder.get()), script.filename().string()));
  }
  CommandWords words = joined_words({with_variables(request.launcher, runners), request.command});
  // This keeps rustdoc from running the documentation tests.
  if (std::ranges::count(words, "--") == 0) words.emplace_back("--");
  words.emplace_back("--list");
  if (const size_t count = rust_tests_in(split_words(CallRecorder::run(words), "\n")).size())
    request.warn("--suite leaves out " + count_text(count, "documentation test"));
}

std::vector<SuiteTest> list_cargo_tests(const SuiteRequest& request) {
  const CallRecorder recorder(request.folder, /*copies_binaries=*/false);
  run_cargo(request, recorder);
  std::vector<SuiteTest> tests;
  for (TestBinary& binary : recorder.calls()) {
    std::erase_if(binary.launcher, [](const std::string& word) {
      return word.find("_RUNNER=sh /proc/") != std::string::npos;
    });
    const std::string file = std::filesystem::path(binary.path).filename();
    binary.group = file.substr(0, file.rfind('-'));  // without its hash
    std::erase(binary.arguments, "--list");
    if (has_rust_harness(binary.path)) {
      add_rust_tests(binary, request, tests);
    } else {  // with `harness = false`, the binary is one test
      tests.push_back(binary.call("", binary.arguments, "main"));
    }
  }
  for (SuiteTest& test : tests) test.is_built = true;
  return tests;
}

}  // namespace

TestRunner rust_test_runner() { return {"rust", is_rust_test_binary, list_rust_tests}; }

TestRunner cargo_test_runner() { return {"cargo", is_cargo_test, list_cargo_tests}; }

}  // namespace seedbed
