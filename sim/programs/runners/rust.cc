// `cargo test`, and the binaries that it builds. See the chapter "Tests" of the rustc book, and
// `target.<triple>.runner` in Cargo's reference.
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "sim/core/strings.h"
#include "sim/programs/runners/cargo_calls.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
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

// Without these flags, the harness prints the name of each test.
CommandWords with_names_of_rust_tests(CommandWords words) {
  take_option(words, "--format");
  take_flag(words, "-q");
  take_flag(words, "--quiet");
  return words;
}

TestBatch rust_batch(TestBinary binary) {
  binary.arguments = with_names_of_rust_tests(binary.arguments);
  const bool shuffles = take_flag(binary.arguments, "--shuffle");
  const auto call = [=](const std::vector<SuiteTest>& tests, const TestOrder& order) {
    TestBinary own = binary;
    if (!tests.empty()) own.arguments = joined_words({rust_options_of(own.arguments), {"--exact"}});
    for (const SuiteTest& test : tests) own.arguments.push_back(test.id);
    if (!order.shuffles && !shuffles) return own.call("rust", own.arguments);
    take_option(own.arguments, "--shuffle-seed");
    take_option(own.arguments, "-Z");
    std::erase(own.arguments, "-Zunstable-options");
    // The variable lets a stable harness take the option.
    own.launcher = with_variables(own.launcher, {"RUSTC_BOOTSTRAP=1"});
    const std::string seed = fmt::format("--shuffle-seed={}", order.seed);
    return own.call("rust", joined_words({{"-Zunstable-options", seed}, own.arguments}));
  };
  return {.name = binary.group, .varies = true, .call = call};
}

std::vector<SuiteTest> tests_of_rust_binary(TestBinary binary, const SuiteRequest& request) {
  CommandWords& arguments = binary.arguments;
  take_option(arguments, "--format");
  take_option(arguments, "--color");
  std::erase(arguments, "--list");
  const auto list = [&](const CommandWords& words) {
    return request.host->run_listing(
        binary.call("rust", joined_words({{"--list", "--format=terse"}, words})));
  };
  const Listing listing = list(arguments);
  if (!listing.error.empty()) return {binary.unlisted(listing.error)};
  const bool runs_ignored = std::ranges::count(arguments, "--ignored") +
                                std::ranges::count(arguments, "--include-ignored") >
                            0;
  const std::set<std::string> ignored =
      runs_ignored ? std::set<std::string>() : rust_tests_in(list({"--ignored"}).lines);
  const CommandWords options = rust_options_of(arguments);
  std::vector<SuiteTest> tests;
  for (const std::string& name : rust_tests_in(listing.lines)) {
    tests.push_back(binary.call("rust", joined_words({options, {"--exact", name}}), name));
    tests.back().is_skipped = ignored.contains(name);
  }
  put_in_batch(tests, rust_batch(binary));
  return tests;
}

bool is_rust_test_binary(const SuiteRequest& request) {
  return has_rust_harness(program_of(request));
}

std::vector<SuiteTest> list_rust_tests(const SuiteRequest& request) {
  return tests_of_rust_binary(binary_of(request), request);
}

SuiteTest watch_rust_tests(const SuiteRequest& request) {
  const TestBinary binary = binary_of(request);
  return binary.call("rust", with_names_of_rust_tests(binary.arguments));
}

// With --nocapture, a test's own output may come between its name and its result. The list of
// failures is not affected.
TestResults read_rust_results(const RunnerOutput& output) {
  const RE2 test(R"(test (\S+)(?: - should panic)? \.\.\. (?:\x1b[^m]*m)*(ignored)?)", RE2::Latin1);
  const RE2 failures(R"(\nfailures:\n((?:    \S+\n)+))", RE2::Latin1);
  const RE2 summary(R"(test result: \S+ (\d+) passed)", RE2::Latin1);
  const re2::StringPiece printed(output.printed.data(), output.printed.size());
  TestResults results;
  re2::StringPiece rest = printed;
  for (std::string list; RE2::FindAndConsume(&rest, failures, &list);) {
    for (const std::string& name : split_words(list, " \n"))
      results.tests.push_back({name, TestEnd::kFailed});
  }
  rest = printed;
  for (std::string name, ignored; RE2::FindAndConsume(&rest, test, &name, &ignored);)
    results.tests.push_back({name, ignored.empty() ? TestEnd::kPassed : TestEnd::kSkipped});
  // The terse format has no names, so it tells only that nothing has run.
  uint64_t passed = 0;
  results.is_known =
      RE2::PartialMatch(printed, summary, &passed) && (passed == 0 || !results.tests.empty());
  if (!results.is_known) results.tests.clear();
  return results;
}

// Cargo refuses the option, and prints the usage of its verb, also behind an alias such as `t`.
bool is_cargo_test(const SuiteRequest& request) {
  // In a simulation, rustup cannot fetch a toolchain that is missing.
  const auto verb =
      std::ranges::find_if_not(request.command.begin() + 1, request.command.end(),
                               [](const auto& word) { return word.starts_with('+'); });
  if (verb != request.command.end() && *verb == "test" &&
      binary_contains(program_of(request), "RUSTUP_TOOLCHAIN"))
    return true;
  return std::ranges::any_of(
      split_words(answer_to_version(request), "\n"), [](const std::string& line) {
        return line.starts_with("Usage: ") && line.find("TESTNAME") != std::string::npos;
      });
}

std::vector<SuiteTest> list_cargo_tests(const SuiteRequest& request) {
  // This keeps rustdoc from running the documentation tests.
  CommandWords words = request.command;
  if (std::ranges::count(words, "--") == 0) words.emplace_back("--");
  words.emplace_back("--list");
  CargoCalls calls = record_cargo_calls(request, words, CargoCalls::Binaries::kLeftOut);
  if (const size_t count = rust_tests_in(split_words(calls.output, "\n")).size()) {
    request.host->warn(
        fmt::format("--suite leaves out {} documentation test{}", count, count == 1 ? "" : "s"));
  }
  std::vector<SuiteTest> tests;
  for (TestBinary& binary : calls.binaries) {
    std::erase(binary.arguments, "--list");
    if (has_rust_harness(binary.path)) {
      std::ranges::move(tests_of_rust_binary(binary, request), std::back_inserter(tests));
    } else {  // with `harness = false`, the binary is one test
      tests.push_back(binary.call("", binary.arguments, "main"));
    }
  }
  for (SuiteTest& test : tests) test.is_built = true;
  return tests;
}

}  // namespace

TestRunner rust_runner() {
  return {.name = "rust",
          .commands = "a test binary of Rust",
          .recognises = is_rust_test_binary,
          .list = list_rust_tests,
          .watch = watch_rust_tests,
          .read_results = read_rust_results,
          .signs = ConcurrencySigns::kCallsBeyondOneThread,
          .prints_ids = true};
}

TestRunner cargo_runner() {
  TestRunner runner = rust_runner();
  runner.name = "cargo";
  runner.commands = "`cargo test`";
  runner.recognises = is_cargo_test;
  runner.list = list_cargo_tests;
  return runner;
}

}  // namespace seedbed::runners
