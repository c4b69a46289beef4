#include "tools/cli/ci/source_line.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include "sim/os/process/command.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/ci/paths.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

using SourceFiles = std::set<fs::path>;

// `place` is "FILE:LINE", and more may follow, such as a column.
SourceLine parse_place(std::string_view place) {
  for (size_t colon = place.find(':'); colon != std::string_view::npos;
       colon = place.find(':', colon + 1)) {
    uint32_t line = 0;
    std::from_chars(place.data() + colon + 1, place.data() + place.size(), line);
    if (line > 0) return {.file = std::string(place.substr(0, colon)), .line = line};
  }
  return {};
}

// The command of the role with that name, or else all commands.
std::vector<ProgramCommand> commands_behind(std::string_view name, const run::Scenario& data) {
  for (const run::Role& role : data.role()) {
    if (role.name() == name) return {command_of(data, &role)};
  }
  std::vector<ProgramCommand> commands;
  for (const NamedCommand& named : commands_of(data)) commands.push_back(named.command);
  return commands;
}

void add_if_file(const fs::path& path, SourceFiles& files) {
  std::error_code ignored;
  if (fs::is_regular_file(path, ignored)) files.insert(fs::canonical(path, ignored));
}

void add_files_below(const fs::path& folder, const fs::path& name, SourceFiles& files) {
  constexpr size_t kMaxEntries = 100'000;
  std::error_code error;
  size_t entries = 0;
  for (fs::recursive_directory_iterator
           entry(folder, fs::directory_options::skip_permission_denied, error),
       end;
       !error && entry != end && ++entries <= kMaxEntries; entry.increment(error)) {
    const std::string own_name = entry->path().filename();
    if (own_name.starts_with('.') || own_name == "node_modules") entry.disable_recursion_pending();
    if (own_name == name.filename()) add_if_file(entry->path(), files);
  }
}

// The folder with .git that holds `folder`; empty if there is none.
fs::path repository_around(const fs::path& folder) {
  std::error_code ignored;
  for (fs::path above = fs::canonical(folder, ignored); above.has_relative_path();
       above = above.parent_path()) {
    if (fs::exists(above / ".git", ignored)) return above;
  }
  return {};
}

// A call may span a few lines.
bool mentions_near(const fs::path& file, uint32_t line, std::string_view check) {
  constexpr uint32_t kDistance = 3;
  std::ifstream in(file);
  std::string code;
  for (uint32_t number = 1; number <= line + kDistance && std::getline(in, code); ++number) {
    if (number + kDistance >= line && code.find(check) != std::string::npos) return true;
  }
  return false;
}

}  // namespace

SourceLine source_line_of(std::string_view check, const Diagnosis& diagnosis,
                          const run::Scenario& scenario) {
  const SourceLine place = parse_place(diagnosis.place);
  const fs::path name = place.file;
  if (!name.has_extension()) return {};
  SourceFiles named;
  SourceFiles below;
  SourceFiles in_repository;
  std::set<fs::path> directories;
  for (const ProgramCommand& command : commands_behind(diagnosis.role, scenario)) {
    const fs::path directory = command.directory.empty() ? "." : command.directory;
    directories.insert(directory);
    for (const std::string& word : words_of({.line = command.line, .directory = ""})) {
      if (fs::path(word).filename() == name.filename()) add_if_file(directory / word, named);
    }
    if (name.has_parent_path()) add_if_file(directory / name, named);
  }
  const auto line_in = [&](const SourceFiles& files) {
    return SourceLine{.file = from_repository(*files.begin()), .line = place.line};
  };
  if (named.size() == 1) return line_in(named);
  for (const fs::path& directory : directories) {
    add_files_below(directory, name, below);
    add_files_below(repository_around(directory), name, in_repository);
  }
  // Of files with the same name, the right one has the assertion's name at that line.
  for (SourceFiles files : {named, below, in_repository}) {
    std::erase_if(files,
                  [&](const fs::path& file) { return !mentions_near(file, place.line, check); });
    if (files.size() == 1) return line_in(files);
  }
  const SourceFiles& nearest = below.empty() ? in_repository : below;
  return nearest.size() == 1 ? line_in(nearest) : SourceLine{};
}

}  // namespace seedbed
