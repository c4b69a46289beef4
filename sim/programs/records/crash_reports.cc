// The patterns see the output without indentation, blank lines and colours. In each table, the
// first pattern that matches counts.
#include "sim/programs/records/crash_reports.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/core/strings.h"
#include "sim/os/process/stderr_summary.h"

namespace seedbed::programs {
namespace {

constexpr const char* kFailedTestPatterns[] = {
    R"(^--- FAIL: (?P<test>[^\s/]+))",               // Go
    R"(^(?:FAILED|ERROR) (?P<test>\S+::[^\s\[]+))",  // pytest
    R"(^=+\n(?:FAIL|ERROR): (?P<test>\w+) \()",      // unittest
    R"(^failures:\n(?P<test>[\w:]+)$)",              // Rust
    R"(^\[  FAILED  \] (?P<test>[\w/]+\.\w+))",      // GoogleTest
    R"(^1\) (?P<test>\w+)\([\w.$]+\)$)",             // JUnit 4
    R"(^not ok \d+ - (?P<test>[^#\n]*[^#\s]))"};     // TAP

constexpr const char* kCrashSitePatterns[] = {
    // pytest
    (R"(^> +(?P<statement>.*)\n(?:[^>\n].*\n)*?E .*\n(?:.*\n)*?)"
     R"((?P<file>\S+\.py):\d+: (?P<exception>\w+)$)"),
    // pytest --tb=short
    (R"(^(?P<file>\S+\.py):\d+: in (?P<function>.*)\n(?P<statement>.*)\n(?:[~^]+\n)?)"
     R"(E +(?:(?P<exception>[\w.]+)(?::|$))?)"),
    // The innermost frame of Python. A traceback counts only at the end of the output, or in
    // the summary of unittest, because a program may log an exception and go on.
    (R"re(^File "(?P<file>.*)", line \d+(?:, in (?P<function>.*))?\n)re"
     R"((?:(?P<statement>(?:[^F\n]|F[^i\n]).*)\n(?:[^F\n].*\n){0,8}?)??)"
     R"((?P<exception>(?:\w+\.)*[A-Z]\w*|\w+\.\w+)(?:: .*)?\n)"
     R"((?:(?:.*\n){0,3}\z|(?s:.*)^FAILED \())"),
    // Go, at the first frame outside of its runtime.
    (R"(^(?P<exception>panic|fatal error): (?:(?s:.*?)^goroutine \d+ .*:\n)"
     R"((?:(?:panic\(|runtime\.|testing\.|internal/|sync\.).*\n.*\n)*)"
     R"((?P<function>\S+)\(.*\n(?P<file>.*\.go):\d+)?)"),
    // Rust
    (R"(^thread '.*' (?:\(\d+\) )?(?P<exception>panic)ked at (?P<file>.*):\d+:\d+:\n)"
     R"((?:assertion failed: (?P<statement>.*))?)"),
    // assert(3) of glibc
    R"((?P<file>[^\s:]+):\d+: (?P<function>.*): Assertion `(?P<statement>.*)' failed)",
    // libstdc++
    R"(terminate called after throwing an instance of '(?P<exception>.*)')",
    // GoogleTest
    (R"(^(?P<file>.*):\d+: Failure\n)"
     R"((?:(?:Value of: |Expected equality of these values:\n)(?P<statement>.*))?)"),
    // The JVM, at the first frame outside of its modules.
    (R"(Exception in thread ".*?" (?P<exception>[\w.$]+).*\n)"
     R"((?:(?:[^.\n].*\n)*?at (?P<function>[\w.$<>]+)\((?P<file>[^:)\n]+))?)"),
    // Node.js, at the first frame that lies in a file.
    (R"(^(?P<exception>\w*Error)\b.*\n(?:(?:[^A-Z.\n].*\n)*?)"
     R"(at (?:(?P<function>.*) \()?(?:file://)?(?P<file>/.*):\d+:\d+)?(?:.*\n){0,40}Node\.js v)"),
    // The last line of a traceback of Python whose frames are cut off.
    R"(^(?P<exception>[\w.]+(?:Error|Exception))(?:: .*)?\n\z)"};

// The named groups of the first pattern that matches.
std::map<std::string, std::string> first_match(std::span<const char* const> patterns,
                                               const std::string& text) {
  constexpr size_t kMaxFieldBytes = 200;
  std::map<std::string, std::string> fields;
  for (const char* const source : patterns) {
    const RE2 pattern(std::string("(?m)") + source, RE2::Latin1);
    CHECK(pattern.ok());
    std::vector<re2::StringPiece> groups(pattern.NumberOfCapturingGroups() + 1);
    if (!pattern.Match(text, 0, text.size(), RE2::UNANCHORED, groups.data(),
                       static_cast<int>(groups.size())))
      continue;
    for (const auto& [name, number] : pattern.NamedCapturingGroups())
      fields[name] = std::string(groups[number].substr(0, kMaxFieldBytes));
    break;
  }
  return fields;
}

// t.Fatal prints like t.Log, so the failed test's last message counts, up to its first value.
// Messages follow the line with the result, or with -v the line that names the running test.
void read_last_message_of_go_test(const std::string& text, Diagnosis& diagnosis) {
  const RE2 heading(R"(^(?:=== [A-Z]+|--- [A-Z]+:) +([^\s/]*))", RE2::Latin1);
  const RE2 message(R"(^((\S+_test\.go):\d+):((?: [A-Za-z]+\b){0,3}))", RE2::Latin1);
  std::string test;
  std::string file;
  std::string words;
  for (const std::string& line : split_words(text, "\n")) {
    if (RE2::PartialMatch(line, heading, &test) || test != diagnosis.test) continue;
    if (RE2::PartialMatch(line, message, &diagnosis.place, &file, &words))
      diagnosis.site = file.substr(file.rfind('/') + 1) + (words.empty() ? "" : ":") + words;
  }
}

}  // namespace

void read_crash_report(std::string_view output, Diagnosis& diagnosis) {
  if (output.empty()) return;
  const ChildDoor door;  // RE2 takes locks
  std::string colourless(output);
  RE2::GlobalReplace(&colourless, RE2(R"(\x1b\[[\d;]*m|\r)", RE2::Latin1), "");
  std::string text;
  for (const std::string& line : lines_without_indentation(colourless)) text += line + '\n';

  diagnosis.test = first_match(kFailedTestPatterns, text)["test"];
  std::map<std::string, std::string> fields = first_match(kCrashSitePatterns, text);
  diagnosis.exception = fields["exception"];
  diagnosis.site = fields["file"].substr(fields["file"].rfind('/') + 1);
  if (!fields["function"].empty()) diagnosis.site += ", " + fields["function"];
  if (!fields["statement"].empty()) diagnosis.site += ": " + fields["statement"];
  if (diagnosis.site.empty() && !diagnosis.test.empty())
    read_last_message_of_go_test(text, diagnosis);
}

}  // namespace seedbed::programs
