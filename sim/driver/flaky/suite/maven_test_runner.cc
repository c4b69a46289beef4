// JUnit through Maven. Maven builds natively, and its plugin Surefire starts a JVM for the tests.
// JAVA_TOOL_OPTIONS loads an agent into it, which notes the class path, the options and the
// selected classes. See plugins/SeedbedRecorder.java, and the documentation of `surefire:test`.
#include <fmt/format.h>

#include <set>

#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"

namespace seedbed {
namespace {

bool is_maven(const SuiteRequest& request) {
  return answer_to_version(request).find("Apache Maven ") != std::string::npos;
}

std::vector<TestBinary> build_maven_tests(const SuiteRequest& request) {
  const CallRecorder recorder(request.folder, /*copies_binaries=*/false);
  for (const auto& [name, text] : native_plugins()) recorder.add_file(name, text);
  const std::filesystem::path folder =
      std::filesystem::path(recorder.add_file("kept", request.folder.string())).parent_path();
  CallRecorder::run(joined_words({request.launcher, {"sh", folder / "build_agent.sh"}}));
  const std::string others = variable_of(request, "JAVA_TOOL_OPTIONS");
  const std::string options =
      fmt::format("JAVA_TOOL_OPTIONS={0}{1}\"-javaagent:{2}/recorder.jar={2}\"", others,
                  others.empty() ? "" : " ", folder.string());
  // No test runs in this build, so it has no coverage either.
  CallRecorder::run(joined_words(
      {with_variables(request.launcher, {options}),
       request.command,
       {"--batch-mode", "-DforkCount=1", "-DreuseForks=true", "-Dsurefire.useModulePath=false",
        "-Dfailsafe.useModulePath=false", "-DfailIfNoTests=false",
        "-Dsurefire.failIfNoSpecifiedTests=false", "-Djacoco.skip=true"}}));
  if (recorder.calls().empty()) {
    throw ConfigError(
        "--suite: Surefire has started no JVM: the command selects no test, or a pom sets "
        "`forkCount` to 0");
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
