// `go test`, and the binaries that it builds. See `go help test` and `go help testflag`.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "sim/child/command.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/guest/code/runtime_files.h"

namespace seedbed {
namespace {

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

void add_go_tests(TestBinary binary, const SuiteRequest& request, std::vector<SuiteTest>& tests) {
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
  std::erase_if(arguments, [](const std::string& word) {
    return word == "-test.v" || word.starts_with("-test.v=");
  });
  std::map<std::string, std::vector<std::string>> selections;  // by test
  for (const GoPattern& pattern : go_patterns_of(filter)) {
    const std::string list = "-test.list=" + (pattern.tests.empty() ? "." : pattern.tests);
    const Listing listing =
        run_listing(binary.call("go", joined_words({{list}, arguments})), request);
    if (!listing.error.empty()) return tests.push_back(binary.unlisted(listing.error));
    for (const std::string& name : listing.lines) {
      if (is_go_test_name(name))
        selections[name].push_back(fmt::format("^{}${}", name, pattern.subtests));
    }
  }
  // This is how `go test -json` learns the results, from Go 1.20 on.
  const bool has_marks =
      binary_contains(find_on_path(binary.path, "", {}), "testing.(*chattyFlag).Set");
  for (const auto& [name, patterns] : selections) {
    const CommandWords own{"-test.run=" + join_with(patterns, "|"),
                           has_marks ? "-test.v=test2json" : "-test.v"};
    tests.push_back(binary.call("go", joined_words({own, arguments}), name));
  }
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

std::vector<TestBinary> build_go_tests(const SuiteRequest& request) {
  CommandWords words = request.command;
  if (take_option(words, "-exec")) throw ConfigError("--suite: leave out -exec of `go test`");
  size_t position = position_of_go_verb(words) + 1;
  // -C must stay the first flag.
  if (position < words.size() && words[position].starts_with("-C"))
    position = std::min(position + (words[position] == "-C" ? 2 : 1), words.size());
  const CallRecorder recorder(request.folder, /*copies_binaries=*/true);
  words.insert(words.begin() + static_cast<ptrdiff_t>(position),
               fmt::format("-exec=sh \"{}\"", recorder.script()));
  CallRecorder::run(joined_words({request.launcher, words}));
  std::vector<TestBinary> binaries = recorder.calls();
  for (TestBinary& binary : binaries) {
    const auto folder = binary.directory.lexically_proximate(std::filesystem::current_path());
    binary.group = folder == "." ? std::filesystem::path(binary.path).stem() : folder;
  }
  return binaries;
}

std::vector<SuiteTest> list_go_tests(const SuiteRequest& request) {
  const bool builds =
      position_of_go_verb(request.command) > 0 && !guest::is_go_test_binary(program_of(request));
  std::vector<SuiteTest> tests;
  for (const TestBinary& binary :
       builds ? build_go_tests(request) : std::vector{binary_of(request)})
    add_go_tests(binary, request, tests);
  for (SuiteTest& test : tests) test.is_built = builds;
  return tests;
}

}  // namespace

TestRunner go_test_runner() { return {"go", is_go_command, list_go_tests}; }

}  // namespace seedbed
