#include "sim/explore/reproducer/replay/program_paths.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <vector>

#include "sim/core/join.h"
#include "sim/os/process/command.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/stored/old_paths.h"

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

// These stand for folders that lie elsewhere on each machine.
constexpr std::string_view kProjectMark = "@project@";
constexpr std::string_view kScenariosMark = "@scenarios@";

// Replaces the directory of each program by `change(directory)`.
template <class Function>
void change_directories(run::Scenario& data, const Function& change) {
  data.set_directory(change(data.directory()));
  for (run::Role& role : *data.mutable_role()) {
    if (!role.command().empty()) role.set_directory(change(role.directory()));
  }
  for (run::CheckerProgram& checker : *data.mutable_checker())
    checker.set_directory(change(checker.directory()));
}

template <class Function>
void change_paths_of_origin(ScenarioOrigin& origin, const Function& change) {
  if (!origin.file.empty()) origin.file = change(origin.file);
  for (std::string& setting : origin.settings) {
    const std::string field = setting.substr(0, setting.find('=') + 1);
    if (field == "directory=" || field.ends_with(".directory="))
      setting = field + change(setting.substr(field.size()));
  }
}

// Returns true if `text` has changed. Private values stay whole, or the gate would not find them.
bool replace_folder_in(std::string& text, std::string_view folder, std::string_view by) {
  const std::string before = concealed(text);
  const std::string after = with_folder_replaced(before, folder, by);
  if (after != before) text = before == text ? after : resolved(after);
  return after != before;
}

// Replaces `folder` in the commands and variables. Returns true if one has changed.
bool replace_in_commands(run::Scenario& data, std::string_view folder, std::string_view by) {
  bool has_changed = false;
  const auto replace = [&](std::string& text) {
    has_changed |= replace_folder_in(text, folder, by);
  };
  const auto replace_in_line = [&](std::string& line) {
    if (by.find_first_of(" \t'\"") == std::string_view::npos ||
        line.find(folder) == std::string::npos)
      return replace(line);
    std::vector<std::string> words = words_of({.line = line, .directory = ""});
    for (std::string& word : words) {
      replace(word);
      word = as_one_word(word);
    }
    line = join_with(words, " ");
  };
  replace_in_line(*data.mutable_command());
  for (run::Role& role : *data.mutable_role()) {
    replace_in_line(*role.mutable_command());
    for (std::string& variable : *role.mutable_env()) replace(variable);
  }
  for (run::CheckerProgram& checker : *data.mutable_checker())
    replace_in_line(*checker.mutable_command());
  return has_changed;
}

// The same in what the reproducer quotes of its programs.
bool replace_in_quotes(Reproducer& reproducer, std::string_view folder, std::string_view by) {
  bool has_changed = false;
  for (std::string* text : {&reproducer.about, &reproducer.message, &reproducer.diagnosis.place,
                            &reproducer.diagnosis.output}) {
    has_changed |= replace_folder_in(*text, folder, by);
  }
  return has_changed;
}

// Makes the directories in `project` relative, and marks those of ready scenarios, unless `file`
// lies among those.
void prepare_directories(run::Scenario& data, const std::string& project, const fs::path& file) {
  const std::string& ready = host_view().ready_scenarios;
  const bool marks_ready = !lies_in(physical_path(file).native(), ready);
  change_directories(data, [&](const std::string& directory) -> std::string {
    const std::string path = physical_path(directory);
    if (marks_ready && lies_in(path, ready))
      return with_folder_replaced(path, ready, kScenariosMark);
    const bool is_inside = directory.starts_with('/') && lies_in(path, project);
    return is_inside ? way_to(path, physical_path(".")) : directory;
  });
}

bool is_from_anywhere(const std::string& path) {
  return path.starts_with('/') || path.starts_with(kScenariosMark);
}

struct PathStarts {
  fs::path before;
  fs::path after;
};

void move_start_of_paths(Reproducer& reproducer, const PathStarts& starts) {
  const auto moved = [&](const std::string& path) {
    return is_from_anywhere(path) ? path : way_to(starts.before / path, starts.after);
  };
  change_directories(reproducer.scenario.data, [&](const std::string& before) {
    const std::string directory = moved(before);
    return directory == "." ? "" : directory;
  });
  change_paths_of_origin(reproducer.origin, moved);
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
    std::vector<std::string> words = words_of({.line = named.command.line, .directory = ""});
    // A program without a slash comes from the PATH.
    if (!words.empty() && words.front().find('/') == std::string::npos) words.erase(words.begin());
    for (const std::string& word : words) marks.files.push_back(directory / word);
  }
  for (const run::Role& role : data.role()) {
    for (const run::RoleFile& file : role.file())
      marks.files.push_back(fs::path(command_of(data, &role).directory) / file.template_());
  }
  for (const trace::Manifest::File& file : reproducer.manifest.project())
    marks.files.push_back(fs::path(data.directory()) / file.name());
  const auto exists_from_anywhere = [](const fs::path& path) {
    return is_from_anywhere(path) || path.native().find_first_not_of("./") == std::string::npos;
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

// Where the paths of `file` may start, in order. The last is the way from the working directory.
std::vector<fs::path> possible_starts(const explore::ProgramFolder* folder,
                                      const std::string& file) {
  const fs::path here = physical_path(".");
  const fs::path way = folder == nullptr ? "" : folder->from_working_directory();
  std::vector<fs::path> starts;
  if (folder == nullptr) starts.push_back(here);
  if (std::error_code ignored; fs::is_regular_file(file, ignored)) {
    const fs::path own_folder = physical_path(file).parent_path();
    for (fs::path above = own_folder; above.has_relative_path(); above = above.parent_path())
      starts.push_back(physical_path(above / way));
    if (folder != nullptr) {
      // A file that was copied into a repository is about that, and not about another checkout.
      const fs::path named = physical_path(own_folder / folder->from_file());
      const std::string repository = repository_of(own_folder);
      const auto is_outside = [&](const fs::path& path) {
        return !lies_in(path.native(), repository);
      };
      starts.insert(is_outside(named) ? std::ranges::find_if(starts, is_outside) : starts.begin(),
                    named);
    }
  }
  starts.push_back(physical_path(here / way));
  return starts;
}

// Where the project of a packed reproducer was, and where it is here: the nearest folder that has
// files of its manifest. Nothing if no folder has one.
std::optional<PathStarts> checkout_of_packed(const Reproducer& packed, const std::string& file) {
  std::vector<fs::path> starts = possible_starts(nullptr, file);
  starts.erase(starts.begin());  // the working directory is also the last
  const fs::path directory = packed.scenario.data.directory();
  std::optional<PathStarts> best;
  ptrdiff_t most = 0;
  for (const fs::path& start : starts) {
    for (fs::path root = directory; root.has_relative_path(); root = root.parent_path()) {
      const fs::path moved = start / directory.lexically_relative(root);
      const ptrdiff_t found =
          std::ranges::count_if(packed.manifest.project(), [&](const auto& one) {
            std::error_code ignored;
            return fs::is_regular_file(moved / one.name(), ignored);
          });
      if (found > std::exchange(most, std::max(most, found))) best = {root, start};
    }
    if (best) break;
  }
  return best;
}

}  // namespace

explore::ProgramFolder start_paths_at_folder(Reproducer& reproducer, const std::string& file) {
  run::Scenario& data = reproducer.scenario.data;
  const fs::path here = physical_path(".");
  const std::string project = project_of(here, {});
  prepare_directories(data, project, file);
  const fs::path programs = is_from_anywhere(data.directory()) ? here : here / data.directory();
  move_start_of_paths(reproducer, {.before = here, .after = physical_path(programs)});
  explore::ProgramFolder folder;
  folder.set_from_file(way_to(programs, physical_path(fs::path(file).parent_path())));
  folder.set_from_working_directory(way_to(programs, here));
  replace_in_quotes(reproducer, host_view().ready_scenarios, kScenariosMark);
  const bool is_quoted = replace_in_quotes(reproducer, project, kProjectMark);
  if (replace_in_commands(data, project, kProjectMark) || is_quoted)
    folder.set_project(way_to(project, physical_path(programs)));
  return folder;
}

void start_paths_here(Reproducer& reproducer, const explore::ProgramFolder* folder,
                      const std::string& file) {
  run::Scenario& data = reproducer.scenario.data;
  const fs::path here = physical_path(".");
  if (folder == nullptr && reproducer.origin.file.empty())
    reproducer.origin.file = file_in_name_of(reproducer.scenario);
  std::vector<fs::path> starts = possible_starts(folder, file);
  std::error_code ignored;
  fs::path last_resort = fs::is_directory(starts.front(), ignored) ? starts.front() : starts.back();
  const std::string absolute =
      folder == nullptr ? "" : take_absolute_directory(reproducer.scenario);
  if (fs::is_directory(absolute, ignored)) last_resort = starts.emplace_back(absolute);
  fs::path start = start_with_landmark(starts, landmarks_of(reproducer));
  if (start.empty()) start = last_resort;
  if (start != here) move_start_of_paths(reproducer, {.before = start, .after = here});
  if (folder != nullptr && !folder->project().empty()) {
    const std::string project = physical_path(start / folder->project());
    replace_in_commands(data, kProjectMark, project);
    replace_in_quotes(reproducer, kProjectMark, project);
  }
  if (const std::string& ready = host_view().ready_scenarios; !ready.empty()) {
    replace_in_quotes(reproducer, kScenariosMark, ready);
    change_directories(data, [&](const std::string& directory) {
      return with_folder_replaced(directory, kScenariosMark, ready);
    });
  }
}

std::string way_from_file(const std::string& file, const std::string& target) {
  return way_to(fs::absolute(target), physical_path(fs::path(file).parent_path()));
}

void make_paths_absolute(Reproducer& reproducer) {
  const auto absolute = [](const std::string& path) { return physical_path(path).string(); };
  change_directories(reproducer.scenario.data, absolute);
  change_paths_of_origin(reproducer.origin, absolute);
}

void move_into_checkout(Reproducer& packed, const std::string& file) {
  const std::optional<PathStarts> checkout = checkout_of_packed(packed, file);
  if (!checkout) return;
  // What lies outside of the project, such as a ready scenario, has not moved along.
  const auto moved = [&](const std::string& path) {
    const fs::path here =
        physical_path(checkout->after / fs::path(path).lexically_relative(checkout->before));
    std::error_code ignored;
    return lies_in(path, checkout->before.native()) || fs::exists(here, ignored) ? here.string()
                                                                                 : path;
  };
  change_directories(packed.scenario.data, moved);
  change_paths_of_origin(packed.origin, moved);
  replace_in_commands(packed.scenario.data, checkout->before.native(), checkout->after.native());
}

void copy_directories(const run::Scenario& from, run::Scenario& to) {
  to.set_directory(from.directory());
  for (int i = 0; i < std::min(from.role_size(), to.role_size()); ++i)
    to.mutable_role(i)->set_directory(from.role(i).directory());
  for (int i = 0; i < std::min(from.checker_size(), to.checker_size()); ++i)
    to.mutable_checker(i)->set_directory(from.checker(i).directory());
}

}  // namespace seedbed
