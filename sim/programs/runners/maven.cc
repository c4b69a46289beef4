// JUnit through Maven. Maven builds natively, and its plugin Surefire starts a JVM for the tests.
// JAVA_TOOL_OPTIONS loads an agent into it, which notes the class path, the options and the
// selected classes. See native_plugins/SeedbedRecorder.java, and the manual of `surefire:test`.
#include <fmt/format.h>
#include <re2/re2.h>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/programs/runners/junit_calls.h"
#include "sim/programs/runners/plugins.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

// The wrapper has no answer until it has fetched Maven.
bool is_maven(const SuiteRequest& request) {
  return script_contains(program_of(request), "maven-wrapper.properties") ||
         answer_to_version(request).find("Apache Maven ") != std::string::npos;
}

// See "Settings Reference" and "Configuring Apache Maven". Only a plugin could ask Maven itself.
BuildOutputs outputs_of_maven(const SuiteRequest& request) {
  const auto text_of_file = [](const std::filesystem::path& path) {
    return file_bytes(path).value_or("");
  };
  CommandWords words =
      joined_words({split_words(fmt::format("{} {} {}", variable_of(request, "MAVEN_OPTS"),
                                            text_of_file(request.directory / ".mvn/maven.config"),
                                            variable_of(request, "MAVEN_ARGS")),
                                " \t\r\n"),
                    request.command});
  const std::string home = variable_of(request, "HOME");
  std::string settings = text_of_file(
      take_option(words, "-s")
          .value_or(take_option(words, "--settings").value_or(home + "/.m2/settings.xml")));
  RE2::GlobalReplace(&settings, "(?s)<!--.*?-->", "");
  std::string repository;
  RE2::PartialMatch(settings, R"(<localRepository>\s*([^<]*?)\s*<)", &repository);
  if (constexpr std::string_view kHome = "${user.home}"; repository.starts_with(kHome))
    repository.replace(0, kHome.size(), home);
  repository = take_option(words, "-Dmaven.repo.local").value_or(repository);
  BuildOutputs outputs{.folders = {{"target", "pom.xml"}}, .tool = "maven"};
  if (!repository.empty() && repository.find("${") == std::string::npos)
    outputs.caches.push_back(request.directory / repository);
  return outputs;
}

std::vector<SuiteTest> list_maven_tests(const SuiteRequest& request) {
  request.host->prepare_build(request, outputs_of_maven(request));
  const std::unique_ptr<CallRecorder> recorder = request.host->make_recorder();
  const std::filesystem::path folder = recorder->folder();
  request.host->build(joined_words({request.launcher, {"sh", folder / "build_agent.sh"}}));
  const std::string others = variable_of(request, "JAVA_TOOL_OPTIONS");
  const std::string options =
      fmt::format("JAVA_TOOL_OPTIONS={0}{1}\"-javaagent:{2}/recorder.jar={2}\"", others,
                  others.empty() ? "" : " ", folder.string());
  // Without a JVM of its own, Surefire would run the tests natively.
  CommandWords command = request.command;
  const std::string forks = take_option(command, "-DforkCount").value_or("0");
  // No test runs in this build, so it has no coverage either.
  request.host->build(joined_words(
      {with_variables(request.launcher, {options}),
       command,
       {"--batch-mode", "-DforkCount=" + (forks == "0" ? "1" : forks),
        "-Dsurefire.useModulePath=false", "-Dfailsafe.useModulePath=false", "-DfailIfNoTests=false",
        "-Dsurefire.failIfNoSpecifiedTests=false", "-Djacoco.skip=true"}}));
  std::vector<TestBinary> jvms = recorder->calls();
  if (jvms.empty()) {
    throw ConfigError(
        "--suite: Surefire has started no JVM: the command selects no test, or a pom sets "
        "`forkCount` to 0");
  }
  for (TestBinary& jvm : jvms)
    take_option(jvm.launcher, "MAVEN_CMD_LINE_ARGS");  // names a temporary folder
  return list_junit_tests(jvms, "maven", request);
}

SuiteTest watch_maven_tests(const SuiteRequest& request) {
  TestBinary maven = binary_of(request);
  for (const char* flag : {"-q", "--quiet"}) take_flag(maven.arguments, flag);
  return maven.call("maven", joined_words({maven.arguments, {"--batch-mode"}}));
}

// If Maven itself has run, its output has a result for each class.
TestResults read_maven_results(const RunnerOutput& output) {
  TestResults results = read_plugin_results(output);
  if (results.is_known) return results;
  const RE2 line(R"(Running (\S+)\n(?s:.*?)Tests run: (\d+), .*Skipped: (\d+), Time)", RE2::Latin1);
  re2::StringPiece rest(output.printed.data(), output.printed.size());
  for (std::string type, all, skipped; RE2::FindAndConsume(&rest, line, &type, &all, &skipped);)
    results.tests.push_back({type, all == skipped ? TestEnd::kSkipped : TestEnd::kPassed});
  results.is_known = output.printed.find("[INFO] BUILD SUCCESS") != std::string_view::npos;
  return results;
}

}  // namespace

TestRunner maven_runner() {
  return {.name = "maven",
          .commands = "`mvn test`",
          .recognises = is_maven,
          .list = list_maven_tests,
          .watch = watch_maven_tests,
          .read_results = read_maven_results,
          .has_plugin = true,
          .shares_start = true};
}

}  // namespace seedbed::runners
