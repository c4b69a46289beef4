// JUnit through Gradle. Gradle builds natively, and an init script notes how each task of the type
// Test would start its JVM. See native_plugins/record.gradle.
#include "sim/core/check.h"
#include "sim/programs/runners/junit_calls.h"
#include "sim/programs/runners/plugins.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

// The wrapper has no answer without the Gradle that it has fetched into the user's home folder.
bool is_gradle(const SuiteRequest& request) {
  return script_contains(program_of(request), "gradle-wrapper.jar") ||
         answer_to_version(request).find("\nGradle ") != std::string::npos;
}

// No daemon stays behind, and no stored configuration replaces the script's.
CommandWords gradle_with_script(const SuiteRequest& request, const std::string& script) {
  CommandWords words = request.command;
  for (const char* flag : {"--daemon", "--configuration-cache", "--no-configuration-cache"})
    take_flag(words, flag);
  take_flag(words, "--no-daemon");
  return joined_words(
      {request.launcher,
       words,
       {"--no-daemon", "-Dorg.gradle.configuration-cache=false", "--init-script", script}});
}

BuildOutputs outputs_of_gradle(const SuiteRequest& request) {
  BuildOutputs outputs{.tool = "gradle"};
  for (const char* const script :
       {"build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts"}) {
    for (const char* const name : {"build", ".gradle", ".kotlin"})
      outputs.folders.push_back({name, script});
  }
  CommandWords words = request.command;
  for (const char* const option : {"-g", "--gradle-user-home", "--project-cache-dir"}) {
    if (const auto folder = take_option(words, option))
      outputs.caches.push_back(request.directory / *folder);
  }
  return outputs;
}

std::vector<SuiteTest> list_gradle_tests(const SuiteRequest& request) {
  request.host->prepare_build(request, outputs_of_gradle(request));
  const std::unique_ptr<CallRecorder> recorder = request.host->make_recorder();
  request.host->build(gradle_with_script(request, recorder->folder() / "record.gradle"));
  const std::vector<TestBinary> jvms = recorder->calls();
  if (jvms.empty()) throw ConfigError("--suite: the command of Gradle runs no task with tests");
  return list_junit_tests(jvms, "gradle", request);
}

SuiteTest watch_gradle_tests(const SuiteRequest& request) {
  return {.command = gradle_with_script(request, path_of_plugin("watch.gradle")),
          .directory = request.directory,
          .runner = "gradle"};
}

}  // namespace

TestRunner gradle_runner() {
  return {.name = "gradle",
          .commands = "`gradle test`",
          .recognises = is_gradle,
          .list = list_gradle_tests,
          .watch = watch_gradle_tests,
          .read_results = read_plugin_results,
          .has_plugin = true,
          .shares_start = true};
}

}  // namespace seedbed::runners
