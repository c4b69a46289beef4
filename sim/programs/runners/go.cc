// `go test`, and the binaries that it builds. See `go help test` and `go help testflag`.
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <map>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/os/process/variables.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/programs/runners/json.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/side_by_side.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

// With -test.v=test2json, this begins each line that is not a test's own output.
constexpr char kMarkOfGo = '\x16';

// One alternative of -run: "TestA/small" selects the subtests "/small" of the tests "TestA".
struct GoPattern {
  std::string tests;
  std::string subtests;
};

// Splits at the bars and slashes outside of brackets, as the package testing does.
std::vector<GoPattern> go_patterns_of(std::string_view text) {
  std::vector<GoPattern> patterns(1);
  int brackets = 0;
  int parentheses = 0;
  bool is_escaped = false;
  for (const char c : text) {
    const bool is_outside = !is_escaped && brackets == 0 && parentheses == 0;
    if (!is_escaped && (c == '[' || c == ']'))
      brackets = std::max(brackets + (c == '[' ? 1 : -1), 0);
    if (!is_escaped && brackets == 0 && (c == '(' || c == ')')) parentheses += c == '(' ? 1 : -1;
    is_escaped = !is_escaped && c == '\\';
    GoPattern& last = patterns.back();
    if (is_outside && c == '|') {
      patterns.emplace_back();
    } else {
      ((is_outside && c == '/') || !last.subtests.empty() ? last.subtests : last.tests) += c;
    }
  }
  return patterns;
}

// The list also has benchmarks, and whatever TestMain prints. A name is an identifier, so it means
// only itself in a pattern.
bool is_go_test_name(const std::string& line) {
  const auto is_letter = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c > 127;
  };
  return (line.starts_with("Test") || line.starts_with("Example") || line.starts_with("Fuzz")) &&
         std::ranges::all_of(line, is_letter);
}

// This is how `go test -json` learns the results, from Go 1.20 on.
std::string verbose_flag_of(const std::string& path) {
  return binary_contains(path, "testing.(*chattyFlag).Set") ? "-test.v=test2json" : "-test.v";
}

using GoSelections = std::map<std::string, std::string>;  // the value of -run for each test

TestBatch go_batch(TestBinary binary, const std::string& filter, const GoSelections& selections) {
  const std::string path = find_on_path(binary.path, "", {});
  binary.arguments.insert(binary.arguments.begin(), verbose_flag_of(path));
  const std::string shuffle = take_option(binary.arguments, "-test.shuffle").value_or("off");
  const auto call = [=](const std::vector<SuiteTest>& tests, const TestOrder& order) {
    CommandWords patterns;
    for (const SuiteTest& test : tests) patterns.push_back(selections.at(test.id));
    CommandWords own{"-test.run=" + (tests.empty() ? filter : join_with(patterns, "|"))};
    // Go shuffles before it selects, so the tests of a part keep their order.
    if (order.shuffles || shuffle != "off") {
      own.push_back("-test.shuffle=" +
                    (order.shuffles || shuffle == "on" ? std::to_string(order.seed) : shuffle));
    }
    return binary.call("go", joined_words({own, binary.arguments}));
  };
  return {.name = binary.group,
          .varies = shuffle == "on" || binary_contains(path, "testing.(*T).Parallel"),
          .call = call};
}

std::vector<SuiteTest> tests_of_go_binary(TestBinary binary, const SuiteRequest& request) {
  CommandWords& arguments = binary.arguments;
  for (std::string& word : arguments) {
    if (word.starts_with("--test.")) word.erase(0, 1);
    // Without a value, this flag tells `exec` that the binary is about to be removed.
    if (word == "-test.paniconexit0") word += "=true";
  }
  const std::string filter = take_option(arguments, "-test.run").value_or("");
  // `go test` names files in its temporary folder.
  for (const char* flag : {"-test.testlogfile", "-test.gocoverdir", "-test.coverprofile"})
    take_option(arguments, flag);
  take_flag(arguments, "-test.v");
  GoSelections selections;
  for (const GoPattern& pattern : go_patterns_of(filter)) {
    const std::string list = "-test.list=" + (pattern.tests.empty() ? "." : pattern.tests);
    const Listing listing =
        request.host->run_listing(binary.call("go", joined_words({{list}, arguments})));
    if (!listing.error.empty()) return {binary.unlisted(listing.error)};
    for (const std::string& name : listing.lines) {
      if (!is_go_test_name(name)) continue;
      std::string& own = selections[name];
      own += fmt::format("{}^{}${}", own.empty() ? "" : "|", name, pattern.subtests);
    }
  }
  const std::string verbose = verbose_flag_of(find_on_path(binary.path, "", {}));
  std::vector<SuiteTest> tests;
  for (const auto& [name, pattern] : selections) {
    const CommandWords own{"-test.run=" + pattern, verbose};
    tests.push_back(binary.call("go", joined_words({own, arguments}), name));
  }
  put_in_batch(tests, go_batch(binary, filter, selections));
  return tests;
}

// The position of "test" in `go test` or `go -C FOLDER test`; 0 if there is none.
size_t position_of_go_verb(const CommandWords& words) {
  size_t position = 1;
  if (words.size() > 1 && words[1].starts_with("-C")) position += words[1] == "-C" ? 2 : 1;
  return position < words.size() && words[position] == "test" ? position : 0;
}

bool is_go_command(const SuiteRequest& request) {
  const std::string path = program_of(request);
  if (guest::is_go_test_binary(path)) return true;
  if (position_of_go_verb(request.command) == 0) return false;
  return binary_contains(path, "path\tcmd/go\n");
}

bool is_go_tool(const SuiteRequest& request) {
  return position_of_go_verb(request.command) > 0 && !guest::is_go_test_binary(program_of(request));
}

// `words` are those of `go test`.
CommandWords with_go_flag(CommandWords words, const std::string& flag) {
  size_t position = position_of_go_verb(words) + 1;
  // -C must stay the first flag.
  if (position < words.size() && words[position].starts_with("-C"))
    position = std::min(position + (words[position] == "-C" ? 2 : 1), words.size());
  words.insert(words.begin() + static_cast<ptrdiff_t>(position), flag);
  return words;
}

// The simulation has no network from which Go could fetch another toolchain.
Json settings_of_go(const SuiteRequest& request) {
  return parse_json(
      request.host
          ->answer_to(joined_words({with_variables(request.launcher, {"GOTOOLCHAIN=local"}),
                                    {request.command.front(), "env", "-json", "GOFLAGS", "GOCACHE",
                                     "GOMODCACHE", "GOPATH", "GOTMPDIR"}}))
          .output);
}

BuildOutputs outputs_of_go(const SuiteRequest& request) {
  const Json settings = settings_of_go(request);
  BuildOutputs outputs;
  for (const char* const name : {"GOCACHE", "GOMODCACHE", "GOTMPDIR"}) {
    if (const std::string path = text_of(settings, name); path.starts_with('/'))
      outputs.caches.emplace_back(path);
  }
  if (const auto paths = split_words(text_of(settings, "GOPATH"), ":"); !paths.empty())
    outputs.caches.emplace_back(paths.front() + "/pkg/sumdb");
  return outputs;
}

std::vector<TestBinary> build_go_tests(const SuiteRequest& request) {
  CommandWords words = request.command;
  if (take_option(words, "-exec")) throw ConfigError("--suite: leave out -exec of `go test`");
  request.host->prepare_build(request, outputs_of_go(request));
  const std::unique_ptr<CallRecorder> recorder = request.host->make_recorder();
  const std::string flag = fmt::format("-exec=sh \"{}\" --copy", recorder->script());
  request.host->build(joined_words({request.launcher, with_go_flag(words, flag)}));
  std::vector<TestBinary> binaries = recorder->calls();
  for (TestBinary& binary : binaries) {
    const auto folder = binary.directory.lexically_proximate(request.directory);
    binary.group = folder == "." ? std::filesystem::path(binary.path).stem() : folder;
  }
  return binaries;
}

// The value of -p; 0 for the default, which is the number of processors.
size_t go_packages_at_once(const SuiteRequest& request) {
  const std::string defaults = text_of(settings_of_go(request), "GOFLAGS");
  const auto own_end = std::ranges::find(request.command, "-args");
  CommandWords words =
      joined_words({split_words(defaults, " \n"), {request.command.begin(), own_end}});
  for (std::string& word : words) {
    if (word.starts_with("--")) word.erase(0, 1);
  }
  return std::strtoul(take_option(words, "-p").value_or("0").c_str(), nullptr, 10);
}

std::vector<SuiteTest> list_go_tests(const SuiteRequest& request) {
  const bool builds = is_go_tool(request);
  std::vector<SuiteTest> tests;
  const std::vector<TestBinary> binaries =
      builds ? build_go_tests(request) : std::vector{binary_of(request)};
  for (const TestBinary& binary : binaries)
    std::ranges::move(tests_of_go_binary(binary, request), std::back_inserter(tests));
  for (SuiteTest& test : tests) test.is_built = builds;
  if (binaries.size() > 1)
    put_in_outer_batch(tests, go_packages_at_once(request), request.directory);
  return tests;
}

SuiteTest watch_go_tests(const SuiteRequest& request) {
  TestBinary binary = binary_of(request);
  if (!is_go_tool(request)) {
    take_flag(binary.arguments, "-test.v");
    return binary.call("go",
                       joined_words({{verbose_flag_of(program_of(request))}, binary.arguments}));
  }
  CommandWords words = with_go_flag(request.command, "-v");
  take_flag(words, "-json");
  return binary.call("go", {words.begin() + 1, words.end()});
}

// Subtests have a slash in their names, and count with their test.
TestResults read_go_results(const RunnerOutput& output) {
  const bool has_marks = output.printed.find(kMarkOfGo) != std::string_view::npos;
  const RE2 line(fmt::format(R"({}--- (PASS|FAIL|SKIP): ([^\s/]+) \(|\n{}(.+))",
                             std::string(has_marks ? 1 : 0, kMarkOfGo), kHeadingOfCall),
                 RE2::Latin1);
  TestResults results{.is_known = true};
  re2::StringPiece rest(output.printed.data(), output.printed.size());
  std::string package;  // empty unless several packages have run side by side
  for (std::string word, name, heading; RE2::FindAndConsume(&rest, line, &word, &name, &heading);) {
    if (!heading.empty()) {
      package = heading;
      continue;
    }
    const TestEnd other = word == "FAIL" ? TestEnd::kFailed : TestEnd::kSkipped;
    results.tests.push_back({package.empty() ? name : id_in_outer_batch(package, name),
                             word == "PASS" ? TestEnd::kPassed : other});
  }
  // A command may run only benchmarks.
  const RE2 benchmark(R"((?m)^(Benchmark[^\s/-]*)\S*\s+\d+\s+[\d.]+ ns/op)", RE2::Latin1);
  rest = {output.printed.data(), output.printed.size()};
  for (std::string name; RE2::FindAndConsume(&rest, benchmark, &name);)
    results.tests.push_back({name, TestEnd::kPassed});
  return results;
}

}  // namespace

TestRunner go_runner() {
  return {.name = "go",
          .commands = "`go test`, a test binary of Go",
          .recognises = is_go_command,
          .list = list_go_tests,
          .watch = watch_go_tests,
          .read_results = read_go_results,
          .signs = ConcurrencySigns::kGoroutines,
          .prints_ids = true,
          .mark = kMarkOfGo};
}

}  // namespace seedbed::runners
