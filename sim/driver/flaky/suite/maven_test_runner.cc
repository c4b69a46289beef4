// JUnit through Maven. Maven builds natively, and its plugin Surefire starts a JVM for the tests.
// The parameter `jvm` replaces that by a script, which notes the class path, the options and the
// selected classes. See plugins/SeedbedRecorder.java, and the documentation of `surefire:test`.
#include <fmt/format.h>

#include <set>

#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"

namespace seedbed {
namespace {

// Surefire derives JAVA_HOME from the path of this script, so `home` has the user's value.
constexpr std::string_view kJavaOfSurefire = R"sh(set -e
java=$(readlink -f "$(command -v "${home:+$home/bin/}java")")
export JAVA_HOME="${java%/bin/java}"
calls=${0%/bin/java}
if [ $# -ge 3 ]; then
  call=$(mktemp -d "$calls/call-XXXXXX")
  env -0 >"$call/variables"
  "${java%/*}/javac" -d "$call" "$calls/SeedbedRecorder.java" "$calls/SeedbedSuite.java"
  "$java" -cp "$call" SeedbedRecorder "$call" "$(mktemp -d "$kept/binary-XXXXXX")" "$java" "$@"
fi
exec "$java" "$@"
)sh";

bool is_maven(const SuiteRequest& request) {
  return answer_to_version(request).find("Apache Maven ") != std::string::npos;
}

std::vector<TestBinary> build_maven_tests(const SuiteRequest& request) {
  const CallRecorder recorder(request.folder, /*copies_binaries=*/false);
  for (const auto& [name, text] : native_plugins()) recorder.add_file(name, text);
  const std::string java = recorder.add_file(
      "bin/java",
      fmt::format("#!/bin/sh\nkept={}\nhome={}\n{}", shell_word(request.folder.string()),
                  shell_word(variable_of(request, "JAVA_HOME")), kJavaOfSurefire));
  // No test runs in this build, so it has no coverage either.
  CallRecorder::run(joined_words(
      {request.launcher,
       request.command,
       {"--batch-mode", "-Djvm=" + java, "-DforkCount=1", "-DreuseForks=true",
        "-Dsurefire.useModulePath=false", "-Dfailsafe.useModulePath=false", "-DfailIfNoTests=false",
        "-Dsurefire.failIfNoSpecifiedTests=false", "-Djacoco.skip=true"}}));
  if (recorder.calls().empty()) {
    throw ConfigError(
        "--suite: the command selects no test, or pom.xml keeps Surefire from starting Seedbed's "
        "JVM: it must set neither `jvm` nor a `forkCount` of 0");
  }
  return recorder.calls();
}

std::vector<SuiteTest> list_maven_tests(const SuiteRequest& request) {
  std::vector<SuiteTest> tests;
  std::set<std::pair<std::string, std::string>> seen;  // each JVM of a module knows all its tests
  for (TestBinary& jvm : build_maven_tests(request)) {
    take_option(jvm.launcher, "MAVEN_CMD_LINE_ARGS");  // names a temporary folder
    for (SuiteTest& test : list_with_plugin(jvm.call("maven", jvm.arguments), request)) {
      test.is_built = true;
      if (seen.emplace(test.directory, test.id).second) tests.push_back(std::move(test));
    }
  }
  return tests;
}

}  // namespace

TestRunner maven_test_runner() {
  return {"maven", is_maven, list_maven_tests, /*shares_start=*/true};
}

}  // namespace seedbed
