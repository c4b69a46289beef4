#include "sim/driver/flaky/runner_host.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <system_error>
#include <tuple>

#include "sim/child/command.h"
#include "sim/child/forked.h"
#include "sim/child/host_limits.h"
#include "sim/child/quoted_word.h"
#include "sim/child/secrets/secret_rules.h"
#include "sim/child/secrets/secrets.h"
#include "sim/child/variables.h"
#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/shell_words.h"
#include "sim/driver/files/write_back.h"
#include "sim/driver/flaky/observed_run.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/text/text_blocks.h"
#include "sim/runners/plugins.h"

namespace seedbed {
namespace {

using runners::CommandWords;
using runners::TestBinary;

std::string shell_line_of(const CommandWords& command) {
  std::string line = "exec";
  for (const std::string& word : command) line += " " + shell_word(word);
  return line + " </dev/null";
}

// True for what a build tool says about itself and the project, for paths, and for what the user
// has typed. Any other variable may come from an env file or from the tool's settings.
bool is_public_variable_of_tool(const std::string& name, const std::string& value) {
  constexpr std::array kPrefixes{"CARGO_", "RUST", "MAVEN_", "npm_", "NODE_", "JAVA_", "NEXTEST"};
  const auto begins_name = [&](const char* prefix) { return name.starts_with(prefix); };
  const auto is_path = [](const std::string& path) {
    std::error_code ignored;
    return path.starts_with('/') && std::filesystem::exists(path, ignored);
  };
  if (!secret_parts(name, value).empty()) return false;
  return std::ranges::any_of(kPrefixes, begins_name) || name == "PATH" || name == "EDITOR" ||
         is_harmless_variable(name) || is_switch_or_small_number(value) ||
         std::ranges::all_of(split_words(value, ":"), is_path) ||
         is_in_public_text(name + "=" + value);
}

// Tells the gate which of the launcher's variables are private. `named` has those of earlier calls.
void note_private_variables(const TestBinary& binary, Variables& named) {
  for (const std::string& word : binary.launcher) {
    const size_t equals = word.find('=');
    if (equals == std::string::npos) continue;
    const std::string name = word.substr(0, equals);
    const std::string value = word.substr(equals + 1);
    if (is_public_variable_of_tool(name, value)) continue;
    resolved(name + "=" + references_to_words(remember_among(named, name, value), value));
  }
}

[[noreturn]] void refuse_full_temporary_folder() {
  throw HostExhausted(
      fmt::format("the tests could not be listed, because {}", describe_shortage(Shortage::kSpace)),
      Shortage::kSpace);
}

void write_helper_file(const std::string& path, std::string_view text) try {
  OutputFile file(path, OutputFile::Content::kVerbatim);
  file.write(text);
  file.commit();
} catch (const OutputError&) {
  if (is_temporary_folder_full()) refuse_full_temporary_folder();
  throw;
}

// `env` with the variables that differ from Seedbed's; empty if none does.
CommandWords launcher_for(const std::vector<std::string>& variables) {
  CommandWords launcher{"env"};
  for (const std::string& variable : variables) {
    const std::string name = variable.substr(0, variable.find('='));
    const char* const own = std::getenv(name.c_str());
    if (name == "PWD" || name == "OLDPWD" || name == "SHLVL" || name == "_") continue;
    if (own != nullptr && variable == fmt::format("{}={}", name, own)) continue;
    // A tool puts its own folder first, which would only make each printed command long. npm
    // also puts the project's programs there.
    if (own != nullptr && name == "PATH" && variable.ends_with(fmt::format(":{}", own)) &&
        variable.find("/node_modules/") == std::string::npos)
      continue;
    launcher.push_back(variable);
  }
  std::sort(launcher.begin() + 1, launcher.end());
  return launcher.size() > 1 ? launcher : CommandWords();
}

class NativeRecorder final : public runners::CallRecorder {
 public:
  explicit NativeRecorder(const std::filesystem::path& kept) : calls_(make_scratch_folder()) {
    for (const auto& [name, text] : runners::native_plugins()) {
      write_helper_file(calls_ / name, text);
      std::filesystem::permissions(calls_ / name, std::filesystem::perms::owner_all);
    }
    write_helper_file(calls_ / "kept", kept.string());
  }
  ~NativeRecorder() override {
    std::error_code ignored;
    std::filesystem::remove_all(calls_, ignored);
  }
  NativeRecorder(const NativeRecorder&) = delete;
  NativeRecorder& operator=(const NativeRecorder&) = delete;

  std::filesystem::path folder() const override { return calls_; }
  std::vector<TestBinary> calls() const override;

 private:
  std::filesystem::path calls_;
};

std::vector<TestBinary> NativeRecorder::calls() const {
  std::vector<TestBinary> binaries;
  for (const auto& call : std::filesystem::directory_iterator(calls_)) {
    if (!call.is_directory() || !std::filesystem::exists(call.path() / "words")) continue;
    const CommandWords words = split_terminated(read_file(call.path() / "words"), '\0');
    const std::filesystem::path directory = words.at(0);
    // The binary of a documentation test is gone by now.
    if (!std::filesystem::exists(directory / words.at(1))) continue;
    binaries.push_back(
        {.launcher = launcher_for(split_terminated(read_file(call.path() / "variables"), '\0')),
         .path = directory / words[1],
         .arguments = {words.begin() + 2, words.end()},
         .directory = directory});
  }
  // A replay must give the values the same names.
  std::ranges::sort(binaries, {}, [](const TestBinary& one) {
    return std::tie(one.directory, one.launcher, one.arguments, one.path);
  });
  Variables named;
  for (const TestBinary& binary : binaries) note_private_variables(binary, named);
  return binaries;
}

}  // namespace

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

std::string RunnerHost::answer_to(const CommandWords& question) {
  const auto [answer, is_new] = answers_.try_emplace(question);
  if (!is_new) return answer->second;
  if (options_.folder.empty()) return answer->second = simulated_answer_to(question);
  Forked asked([&] { return run_shell_line(shell_line_of(question) + " 2>&1").output; });
  return answer->second = asked.wait(std::chrono::minutes(2)).value_or("");
}

// A command that ignores the option runs in full, and must then not take long.
std::string RunnerHost::simulated_answer_to(const CommandWords& question) const {
  Scenario scenario = scenario_of(
      {.command = question, .directory = options_.scenario.data.directory(), .has_stalls = false},
      options_.scenario);
  constexpr int kLimitMs = 10'000;
  const int own = option_value(scenario, {"step_limit_ms"});
  set_field(scenario, fmt::format("options.exec.time_limit_ms={}", kLimitMs));
  set_field(scenario,
            fmt::format("options.step_limit_ms={}", own > 0 ? std::min(own, kLimitMs) : kLimitMs));
  return observe_run(scenario, /*seed=*/1, nullptr).printed();
}

std::string RunnerHost::build(const CommandWords& tool) {
  CHECK(!options_.folder.empty());
  // The tool's progress and errors reach stderr. Its stdout says that tests have passed.
  const ShellResult built = run_shell_line(shell_line_of(tool));
  if (!built.succeeded) {
    if (is_temporary_folder_full()) refuse_full_temporary_folder();
    throw ConfigError(fmt::format("the tests could not be built{}{}",
                                  built.output.empty() ? "" : ":\n",
                                  indented(runners::last_lines_of(built.output))));
  }
  return built.output;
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
  CHECK(!options_.folder.empty());
  return std::make_unique<NativeRecorder>(options_.folder);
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
  if (found != nullptr) return *found;
  std::vector<std::string_view> names;
  std::vector<std::string_view> commands;
  for (const runners::TestRunner& runner : runners::all_runners()) {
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
