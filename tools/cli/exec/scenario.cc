#include "tools/cli/exec/scenario.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/flaky/go_test_binary.h"
#include "sim/driver/load/files_read.h"
#include "sim/driver/load/loader.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/load/named_secrets.h"
#include "sim/os/process/command.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/secret_arguments.h"
#include "tools/cli/exec/stored_findings.h"

namespace seedbed {
namespace {

constexpr size_t kMaxExecInputBytes = size_t{64} << 20;

void set_exec_command(run::Scenario& data, const std::vector<std::string>& words) {
  const ChildCommand command{.line = line_of_words(words),
                             .directory = std::filesystem::current_path()};
  if (const std::string complaint = complaint_about(command); !complaint.empty())
    throw ConfigError(complaint);
  name_secret_arguments({words.begin() + 1, words.end()});
  data.set_command(without_placeholders(command.line));
  data.set_directory(command.directory);
}

std::string read_exec_input(int descriptor, std::string_view name) {
  std::string input;
  std::array<char, 65536> buffer{};
  while (const ssize_t size = descriptor < 0 ? -1 : ::read(descriptor, &buffer, buffer.size())) {
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) throw ConfigError(fmt::format("{}: {}", name, std::strerror(errno)));
    input.append(buffer.data(), static_cast<size_t>(size));
    if (input.size() > kMaxExecInputBytes)
      throw ConfigError(fmt::format("{} exceeds 64 MiB: let the command open a file", name));
  }
  return input;
}

// Every run must get the same input, so it is read first. A pipe or a terminal may never end, and
// is read only on request.
std::optional<std::string> exec_input(const ExecArguments& arguments) {
  if (arguments.input == "-") return read_exec_input(STDIN_FILENO, "stdin");
  if (arguments.input) {
    const std::string name = "--stdin " + *arguments.input;
    note_input(*arguments.input);
    const int file = ::open(arguments.input->c_str(), O_RDONLY | O_CLOEXEC);
    std::string input = read_exec_input(file, name);
    ::close(file);
    return input;
  }
  struct stat status {};
  if (arguments.replay || fstat(STDIN_FILENO, &status) != 0 || !S_ISREG(status.st_mode))
    return std::nullopt;
  const off_t offset = lseek(STDIN_FILENO, 0, SEEK_CUR);
  std::string input = read_exec_input(STDIN_FILENO, "stdin");
  lseek(STDIN_FILENO, offset, SEEK_SET);  // the caller may be reading a list of tests from it
  return input;
}

std::vector<std::string> exec_settings(const ExecArguments& arguments) {
  std::vector<std::string> settings;
  const auto set_time = [&](const char* field, const char* option, const auto& text) {
    if (!text) return;
    const std::chrono::milliseconds time = parse_duration(option, *text);
    if (time > std::chrono::hours(23))
      throw ConfigError(fmt::format("{} {}: expected at most 23h", option, *text));
    settings.push_back(fmt::format("{}={}", field, time.count()));
  };
  const auto set_size = [&](const char* field, const char* option, const auto& text) {
    if (text) settings.push_back(fmt::format("{}={}", field, parse_memory(option, *text) >> 20));
  };
  set_time("options.exec.time_limit_ms", "--time-limit", arguments.time_limit);
  set_time("faults.end_ms", "--time-limit", arguments.time_limit);
  set_time("options.step_limit_ms", "--step-limit", arguments.step_limit);
  set_size("options.memory_limit_mib", "--memory-limit", arguments.memory_limit);
  set_size("options.exec.output_limit_mib", "--output-limit", arguments.output_limit);
  if (arguments.closed) settings.emplace_back("options.supervision.closed_environment=true");
  for (const std::string& setting : arguments.settings)
    settings.push_back(setting_with_secrets(setting));
  return settings;
}

void set_command_and_paths(Scenario& scenario, const ExecArguments& arguments) {
  if (!arguments.command.empty()) set_exec_command(scenario.data, arguments.command);
  for (const std::string& path : arguments.shared_paths) {
    if (path.empty()) throw ConfigError("--shared-path is empty: name a file or a folder");
    programs::options_of_servers(scenario)->mutable_supervision()->add_shared_path(path);
  }
}

void set_exec_input(Scenario& scenario, const ExecArguments& arguments) {
  if (const auto input = exec_input(arguments))
    programs::options_of_servers(scenario)->mutable_exec()->set_input(*input);
}

}  // namespace

void apply_exec_arguments(Scenario& scenario, const ExecArguments& arguments) {
  set_command_and_paths(scenario, arguments);
  set_fields(scenario, exec_settings(arguments));
  set_exec_input(scenario, arguments);
  require_secrets(scenario);
}

Scenario exec_scenario(const ExecArguments& arguments, const Context& context) {
  Draft draft = draft_of_exec(context.driver());
  set_command_and_paths(draft.scenario, arguments);
  Scenario scenario = complete_draft(draft, {.settings = exec_settings(arguments)}).scenario;
  set_exec_input(scenario, arguments);
  require_secrets(scenario);
  return scenario;
}

PreparedReplay exec_reproducer(const ExecArguments& arguments, const Context& context) {
  const std::string& path = *arguments.replay;
  PreparedReplay ready =
      prepare_replay(read_stored(path, context.protocols),
                     RepeatRecordedRun{.rebuilds = arguments.command.empty()}, context.driver());
  Reproducer& reproducer = ready.reproducer;
  const servers::wire::Options* options = programs::options_of_servers(reproducer.scenario);
  if (options == nullptr || !options->has_exec())
    throw ConfigError(fmt::format("{} was not written by exec: use `seedbed replay`", path));
  if (!reproducer.bundle.empty() && !arguments.command.empty())
    throw ConfigError("a bundle has its own command: leave it out, or use `replay --overlay`");
  return ready;
}

std::string scenario_options_text(const ExecArguments& arguments) {
  std::string text;
  const auto add = [&](const char* option, const std::optional<std::string>& value) {
    if (value) text += fmt::format(" {} {}", option, shell_word(*value));
  };
  add("--time-limit", arguments.time_limit);
  add("--step-limit", arguments.step_limit);
  add("--memory-limit", arguments.memory_limit);
  add("--output-limit", arguments.output_limit);
  std::error_code error;
  const auto redirected = std::filesystem::read_symlink("/proc/self/fd/0", error);
  add("--stdin", !arguments.input && is_regular_file(redirected, error) ? redirected.string()
                                                                        : arguments.input);
  for (const std::string& path : arguments.shared_paths) add("--shared-path", path);
  if (arguments.closed) text += " --closed";
  for (const std::string& setting : arguments.settings) add("--set", concealed(setting));
  return text;
}

RunDisplay display_of(const ExecArguments& arguments) {
  RunDisplay display{.has_strace = arguments.strace,
                     .write_back = results_of_go_test(arguments.command)};
  display.write_back.insert(display.write_back.end(), arguments.write_back.begin(),
                            arguments.write_back.end());
  return display;
}

FailureSearchOptions search_options_of(const ExecArguments& arguments, CampaignOptions hunt,
                                       const Context& context) {
  if (hunt.seeds == 0)
    throw ConfigError(fmt::format("--seeds {}: an empty range", *arguments.hunt.seeds));
  return {.hunt = std::move(hunt),
          .keeps_going = arguments.keep_going,
          .shrinks = !arguments.no_shrink,
          .shrink_time = shrink_time_of(arguments.shrink_time, std::chrono::seconds(90)),
          .record = arguments.record,
          .kept = failures_in_store(arguments, context),
          .display = display_of(arguments)};
}

}  // namespace seedbed
