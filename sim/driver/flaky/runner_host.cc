#include "sim/driver/flaky/runner_host.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/observed_run.h"
#include "sim/driver/flaky/suite/native_build.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/os/process/command.h"
#include "sim/os/process/quoted_word.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/text/text_blocks.h"

namespace seedbed {

using runners::CommandWords;

RunnerHost::RunnerHost(Options options) : options_(std::move(options)) {}
RunnerHost::~RunnerHost() = default;

runners::SuiteRequest RunnerHost::request_for(const CommandWords& command,
                                              const std::filesystem::path& directory) {
  const auto is_assignment = [](const std::string& word) {
    return word.find('=') != std::string::npos && !word.starts_with('-');
  };
  const std::string complaint =
      complaint_about({.line = as_one_word(command.front()), .directory = directory});
  if (!complaint.empty()) throw ConfigError(complaint);
  auto program = std::find_if_not(command.begin() + 1, command.end(), is_assignment);
  if (std::filesystem::path(command.front()).filename() != "env" || program == command.end() ||
      program->starts_with('-'))
    program = command.begin();
  return {{command.begin(), program}, {program, command.end()}, directory, this};
}

// A command that ignores the option runs in full, and must then not take long.
runners::Answer RunnerHost::answer_to(const CommandWords& question) {
  if (const auto known = answers_.find(question); known != answers_.end()) return known->second;
  const bool is_suite = !options_.folder.empty();
  const std::filesystem::path directory =
      is_suite ? std::filesystem::current_path().string() : options_.scenario.data.directory();
  Scenario scenario = scenario_of(
      {.command = question, .directory = directory, .has_stalls = false}, options_.scenario);
  const int limit_ms = is_suite ? 120'000 : 10'000;
  const int own = is_suite ? 0 : option_value(scenario, {"step_limit_ms"});
  set_field(scenario, fmt::format("options.exec.time_limit_ms={}", limit_ms));
  set_field(scenario,
            fmt::format("options.step_limit_ms={}", own > 0 ? std::min(own, limit_ms) : limit_ms));
  servers::wire::Options& options = *programs::options_of_servers(scenario);
  options.mutable_supervision()->clear_shared_path();
  if (is_suite) {
    // The answer is for the build, which has the user's variables. The scenario may be that of a
    // reproducer.
    options.mutable_supervision()->clear_closed_environment();
    options.mutable_exec()->clear_runner();
    options.mutable_exec()->clear_test();
    options.mutable_exec()->clear_together();
  }
  const ObservedRun run = observe_run(scenario, /*seed=*/1, nullptr);
  return answers_[question] = {.output = run.exit_code == 0 ? run.printed(STDOUT_FILENO) : "",
                               .printed = run.printed()};
}

void RunnerHost::prepare_build(const runners::SuiteRequest& request,
                               runners::BuildOutputs outputs) {
  CHECK(!options_.folder.empty() && build_ == nullptr);
  const auto& shared = programs::options_of_servers(options_.scenario)->supervision().shared_path();
  build_ = std::make_unique<NativeBuild>(
      request, NativeBuild::Options{.outputs = std::move(outputs),
                                    .shared_paths = {shared.begin(), shared.end()},
                                    .folder = options_.folder,
                                    .note = options_.note});
}

std::string RunnerHost::build(const CommandWords& tool) {
  CHECK(build_ != nullptr);
  // A script may fail after it has built what its tests need.
  const NativeResult built = build_->run(tool);
  set_field(options_.scenario, setting_of_built_files());
  if (built.has_succeeded) return built.output;
  throw ConfigError(fmt::format("the tests could not be built{}{}",
                                built.output.empty() ? "" : ":\n",
                                indented(runners::last_lines_of(built.output))));
}

std::string RunnerHost::built_files() const {
  return build_ == nullptr ? "" : build_->built_files();
}

std::string RunnerHost::setting_of_built_files() const {
  return "options.exec.built_files=" + built_files();
}

runners::Listing RunnerHost::run_listing(const runners::SuiteTest& all) {
  CHECK(all.id.empty());
  Scenario scenario = scenario_of(all, options_.scenario);
  set_field(scenario, "options.supervision.stall_percent=0");
  set_field(scenario, "options.exec.together=false");  // the scenario may be a reproducer's
  const ObservedRun run = observe_run(scenario, /*seed=*/1, nullptr);
  runners::Listing listing{split_words(run.printed(STDOUT_FILENO), "\n"), run.test_report};
  if (run.result.verdict != Verdict::kPass) {
    listing.error = fmt::format("failed: {}\n{}", run.result.reason,
                                indented(runners::last_lines_of(run.printed())));
  }
  return listing;
}

std::unique_ptr<runners::CallRecorder> RunnerHost::make_recorder() {
  CHECK(build_ != nullptr);
  return build_->make_recorder();
}

std::string RunnerHost::keep_file(const std::string& name, std::string_view text) {
  const std::filesystem::path path = options_.folder / ("binary-" + name) / name;
  std::filesystem::create_directories(path.parent_path());
  write_helper_file(path, text);
  return path;
}

const runners::TestRunner& test_runner_for(const runners::SuiteRequest& request,
                                           std::string_view name) {
  const runners::TestRunner* const found =
      name.empty() ? runners::runner_of(request) : runners::runner_named(name);
  if (found != nullptr && found->list != nullptr) return *found;
  std::vector<std::string_view> names;
  std::vector<std::string_view> commands;
  for (const runners::TestRunner& runner : runners::all_runners()) {
    if (runner.list == nullptr) continue;
    names.push_back(runner.name);
    commands.push_back(runner.commands);
  }
  if (!name.empty())
    throw ConfigError(fmt::format("--suite={}: expected one of {}", name, join_with(names, ", ")));
  throw ConfigError(fmt::format(
      "--suite: this command of {0} is none of {1}. If it wraps one, write --suite=KIND, with one "
      "of {2}. Otherwise hunt in one test, which the runner's own arguments select: "
      "seedbed exec --seeds 100 -- {0} ARGUMENTS_FOR_ONE_TEST",
      request.command.front(), join_with(commands, ", "), join_with(names, ", ")));
}

}  // namespace seedbed
