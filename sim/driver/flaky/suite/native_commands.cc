#include "sim/driver/flaky/suite/native_commands.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <system_error>
#include <tuple>

#include "sim/child/forked.h"
#include "sim/child/host_limits.h"
#include "sim/child/secrets/secret_rules.h"
#include "sim/child/secrets/secrets.h"
#include "sim/child/variables.h"
#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/core/strings.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/shell_words.h"
#include "sim/driver/files/write_back.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/guest/code/elf_file.h"
#include "sim/run/text/text_blocks.h"

namespace seedbed {
namespace {

std::string shell_line_of(const CommandWords& command) {
  std::string line = "exec";
  for (const std::string& word : command) line += " " + shell_word(word);
  return line + " </dev/null";
}

// True for what a build tool says about itself and the project, for paths, and for what the user
// has typed. Any other variable may come from an env file or from the tool's settings.
bool is_public_variable_of_tool(const std::string& name, const std::string& value) {
  constexpr std::array kPrefixes{"CARGO_", "RUST", "MAVEN_", "npm_", "NODE_", "JAVA_"};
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

}  // namespace

CommandWords joined_words(std::initializer_list<CommandWords> parts) {
  CommandWords words;
  for (const CommandWords& part : parts) words.insert(words.end(), part.begin(), part.end());
  return words;
}

std::optional<std::string> take_option(CommandWords& words, std::string_view name) {
  std::optional<std::string> value;
  for (auto word = words.begin(); word != words.end();) {
    if (*word == name && word + 1 != words.end()) {
      value = *(word + 1);
      word = words.erase(word, word + 2);
    } else if (word->starts_with(std::string(name) + "=")) {
      value = word->substr(name.size() + 1);
      word = words.erase(word);
    } else {
      ++word;
    }
  }
  return value;
}

std::string program_of(const SuiteRequest& request) {
  return find_on_path(request.command.front(), "", {});
}

bool binary_contains(const std::string& path, std::string_view text) {
  return guest::code::ElfFile(path).bytes().find(text) != std::string_view::npos;
}

const std::string& answer_to_version(const SuiteRequest& request) {
  if (request.version) return *request.version;
  const CommandWords launcher = with_variables(request.launcher, {"CARGO_TERM_COLOR=never"});
  CommandWords options(request.command.begin(), std::ranges::find(request.command, "--"));
  for (const char* quiet : {"-q", "--quiet"})
    std::erase(options, quiet);  // Maven would omit its name
  const std::string line =
      shell_line_of(joined_words({launcher, options, {"--version"}})) + " 2>&1";
  Forked question([&] { return run_shell_line(line).output; });
  return request.version.emplace(question.wait(std::chrono::minutes(2)).value_or(""));
}

std::string variable_of(const SuiteRequest& request, const std::string& name) {
  CommandWords assignments = request.launcher;
  return take_option(assignments, name).value_or(variables_of_process()[name]);
}

CommandWords with_variables(const CommandWords& launcher, const CommandWords& assignments) {
  return joined_words({launcher.empty() ? CommandWords{"env"} : launcher, assignments});
}

TestBinary binary_of(const SuiteRequest& request) {
  return {.group = std::filesystem::path(request.command.front()).filename(),
          .launcher = request.launcher,
          .path = request.command.front(),
          .arguments = {request.command.begin() + 1, request.command.end()},
          .directory = std::filesystem::current_path()};
}

CallRecorder::CallRecorder(const std::filesystem::path& folder, bool copies_binaries)
    : calls_(make_scratch_folder()) {
  write_helper_file(script(),
                    fmt::format("copies={}\n{}", copies_binaries ? shell_word(folder.string()) : "",
                                native_plugins().at("record_call.sh")));
}

CallRecorder::~CallRecorder() {
  std::error_code ignored;
  std::filesystem::remove_all(calls_, ignored);
}

std::string CallRecorder::add_file(const std::string& name, std::string_view text) const {
  const std::filesystem::path path = calls_ / name;
  std::filesystem::create_directories(path.parent_path());
  write_helper_file(path, text);
  std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  return path;
}

std::string CallRecorder::run(const CommandWords& tool) {
  // The tool's progress and errors reach stderr. Its stdout says that tests have passed.
  const ShellResult built = run_shell_line(shell_line_of(tool));
  if (!built.succeeded) {
    if (is_temporary_folder_full()) refuse_full_temporary_folder();
    throw ConfigError(fmt::format("the tests could not be built{}{}",
                                  built.output.empty() ? "" : ":\n",
                                  indented(last_lines_of(built.output))));
  }
  return built.output;
}

std::vector<TestBinary> CallRecorder::calls() const {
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

std::string last_lines_of(std::string_view text) {
  constexpr size_t kMaxBytes = 4000;
  if (text.size() > kMaxBytes) {
    text.remove_prefix(text.size() - kMaxBytes);
    if (const size_t end = text.find('\n'); end < text.size() - 1) text.remove_prefix(end + 1);
  }
  return std::string(text);
}

}  // namespace seedbed
