#include "sim/programs/runners/command_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "sim/os/process/variables.h"
#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/files/record_file.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {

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

bool take_flag(CommandWords& words, std::string_view name) {
  return std::erase_if(words, [&](const std::string& word) {
           return word == name || word.starts_with(std::string(name) + "=");
         }) > 0;
}

std::string program_of(const SuiteRequest& request) {
  return request.directory / find_on_path(request.command.front(), request.directory, {});
}

bool binary_contains(const std::string& path, std::string_view text) {
  return guest::code::ElfFile(path).bytes().find(text) != std::string_view::npos;
}

bool script_contains(const std::string& path, std::string_view text) {
  std::string head(size_t{64} << 10, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  return head.starts_with("#!") && head.find(text) != std::string::npos;
}

std::string path_of_plugin(std::string_view name) {
  return fmt::format("{}/{}", guest::kRecordFolder, name);
}

std::string answer_to_version(const SuiteRequest& request) {
  CommandWords options(request.command.begin(), std::ranges::find(request.command, "--"));
  for (const char* quiet : {"-q", "--quiet"})
    std::erase(options, quiet);  // Maven would omit its name
  const CommandWords launcher = with_variables(request.launcher, {"CARGO_TERM_COLOR=never"});
  return request.host->answer_to(joined_words({launcher, options, {"--version"}})).printed;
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
          .directory = request.directory};
}

std::string last_lines_of(std::string_view text) {
  constexpr size_t kMaxBytes = 4000;
  if (text.size() > kMaxBytes) {
    text.remove_prefix(text.size() - kMaxBytes);
    if (const size_t end = text.find('\n'); end < text.size() - 1) text.remove_prefix(end + 1);
  }
  return std::string(text);
}

}  // namespace seedbed::runners
