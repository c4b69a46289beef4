#include "sim/explore/reproducer/program_paths.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "sim/child/command.h"
#include "sim/run/plan/composer_role.h"
#include "sim/run/plan/program_roles.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

// The absolute path without symbolic links. The file need not exist.
fs::path physical_path(const fs::path& path) {
  std::error_code error;
  const fs::path absolute = fs::absolute(path.empty() ? "." : path, error);
  const fs::path resolved = fs::weakly_canonical(absolute, error);
  const fs::path normal = error ? absolute.lexically_normal() : resolved;
  return normal.has_filename() ? normal : normal.parent_path();
}

// The way from the physical folder `start` to `target`. It keeps the symbolic links in `target` if
// that is no longer, because a link in a project may lead elsewhere in another checkout.
std::string way_to(const fs::path& target, const fs::path& start) {
  const fs::path physical = physical_path(target).lexically_relative(start);
  fs::path as_written = target.lexically_normal().lexically_relative(start);
  if (!as_written.has_filename()) as_written = as_written.parent_path();
  const auto steps_up = [](const fs::path& way) {
    return std::count(way.begin(), way.end(), fs::path(".."));
  };
  const bool is_as_good = !as_written.empty() && steps_up(as_written) <= steps_up(physical) &&
                          physical_path(start / as_written) == physical_path(target);
  return is_as_good ? as_written : physical;
}

struct PathStarts {
  fs::path before;
  fs::path after;
};

void move_start_of_paths(Reproducer& reproducer, const PathStarts& starts) {
  const auto moved = [&](const std::string& path) {
    return path.starts_with('/') ? path : way_to(starts.before / path, starts.after);
  };
  const auto move_directory = [&](auto& program) {
    const std::string directory = moved(program.directory());
    program.set_directory(directory == "." ? "" : directory);
  };
  run::Scenario& data = reproducer.scenario.data;
  move_directory(data);
  for (run::Role& role : *data.mutable_role()) {
    if (!role.command().empty()) move_directory(role);
  }
  for (run::CheckerProgram& checker : *data.mutable_checker()) move_directory(checker);
  ScenarioOrigin& origin = reproducer.origin;
  if (!origin.file.empty()) origin.file = moved(origin.file);
  for (std::string& setting : origin.settings) {
    const std::string field = setting.substr(0, setting.find('=') + 1);
    if (field == "directory=" || field.ends_with(".directory="))
      setting = field + moved(setting.substr(field.size()));
  }
}

// The relative paths that show where the programs are. Not every word of a command is a file.
struct Landmarks {
  std::vector<fs::path> files;
  std::vector<fs::path> folders;
};

Landmarks landmarks_of(const Reproducer& reproducer) {
  const run::Scenario& data = reproducer.scenario.data;
  Landmarks marks{.files = {reproducer.origin.file}, .folders = {test_template_folder(data)}};
  for (const NamedCommand& named : commands_of(data)) {
    const fs::path directory = named.command.directory;
    marks.folders.push_back(directory);
    for (const std::string& word : words_of({.line = named.command.line, .directory = ""}))
      marks.files.push_back(directory / word);
  }
  for (const run::Role& role : data.role()) {
    for (const run::RoleFile& file : role.file())
      marks.files.push_back(fs::path(command_of(data, &role).directory) / file.template_());
  }
  const auto exists_from_anywhere = [](const fs::path& path) {
    return path.is_absolute() || path.native().find_first_not_of("./") == std::string::npos;
  };
  std::erase_if(marks.files, exists_from_anywhere);
  std::erase_if(marks.folders, exists_from_anywhere);
  return marks;
}

// The first of `starts` that has a landmark; files count before folders. Empty if none has one.
fs::path start_with_landmark(const std::vector<fs::path>& starts, const Landmarks& marks) {
  for (const fs::file_type type : {fs::file_type::regular, fs::file_type::directory}) {
    for (const fs::path& start : starts) {
      for (const fs::path& mark : type == fs::file_type::regular ? marks.files : marks.folders) {
        if (std::error_code ignored; fs::status(start / mark, ignored).type() == type) return start;
      }
    }
  }
  return {};
}

}  // namespace

explore::ProgramFolder start_paths_at_folder(Reproducer& reproducer, const std::string& file) {
  const fs::path here = physical_path(".");
  const fs::path directory = reproducer.scenario.data.directory();
  const fs::path programs = directory.is_absolute() ? here : here / directory;
  move_start_of_paths(reproducer, {.before = here, .after = physical_path(programs)});
  explore::ProgramFolder folder;
  folder.set_from_file(way_to(programs, physical_path(fs::path(file).parent_path())));
  folder.set_from_working_directory(way_to(programs, here));
  return folder;
}

void start_paths_here(Reproducer& reproducer, const explore::ProgramFolder* folder,
                      const std::string& file) {
  std::error_code ignored;
  const fs::path here = physical_path(".");
  const fs::path way = folder == nullptr ? "" : folder->from_working_directory();
  const fs::path from_here = physical_path(here / way);
  std::vector<fs::path> starts;
  if (folder == nullptr) starts.push_back(here);
  if (fs::is_regular_file(file, ignored)) {
    fs::path above = physical_path(file).parent_path();
    if (folder != nullptr) starts.push_back(physical_path(above / folder->from_file()));
    for (; above.has_relative_path(); above = above.parent_path())
      starts.push_back(physical_path(above / way));
  }
  starts.push_back(from_here);
  // An earlier release wrote only the name of the scenario, which is its path as it was typed.
  const bool names_file = folder == nullptr && reproducer.scenario.name.ends_with(".textproto");
  if (names_file && reproducer.origin.file.empty())
    reproducer.origin.file = reproducer.scenario.name;
  fs::path start = start_with_landmark(starts, landmarks_of(reproducer));
  if (start.empty()) start = fs::is_directory(starts.front(), ignored) ? starts.front() : from_here;
  if (start != here) move_start_of_paths(reproducer, {.before = start, .after = here});
}

void copy_directories(const run::Scenario& from, run::Scenario& to) {
  to.set_directory(from.directory());
  for (int i = 0; i < std::min(from.role_size(), to.role_size()); ++i)
    to.mutable_role(i)->set_directory(from.role(i).directory());
  for (int i = 0; i < std::min(from.checker_size(), to.checker_size()); ++i)
    to.mutable_checker(i)->set_directory(from.checker(i).directory());
}

}  // namespace seedbed
