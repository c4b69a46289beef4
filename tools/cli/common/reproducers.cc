#include "tools/cli/common/reproducers.h"

#include <fmt/format.h>

#include <fstream>

#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/report/event_log.h"
#include "sim/trace/frame.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"

namespace seedbed {

namespace fs = std::filesystem;

namespace {

std::string file_of(std::string_view name) {
  return std::string(name) + std::string(kReproducerSuffix);
}

// What stands behind `field: "` in the first lines; empty if nothing does.
std::string field_in_head(const fs::path& file, std::string_view field) {
  std::ifstream in(file);
  std::string line;
  for (int i = 0; i < 5 && std::getline(in, line); ++i) {
    if (!line.starts_with(field)) continue;
    const size_t begin = line.find('"') + 1;
    return line.substr(begin, line.rfind('"') - begin);
  }
  return {};
}

// The sub-folder for the system with which `name` begins: "raft" of "raft.b01-commit-old-term" and
// of "raft-crashes-14".
std::string system_folder(const std::string& name) {
  return name.substr(0, name.find_first_of(".-"));
}

// The file `name` in `folder`, or in its sub-folder for that system. Empty if it is in neither.
fs::path file_in(const fs::path& folder, const std::string& name) {
  for (const fs::path& file : {folder / name, folder / system_folder(name) / name}) {
    std::error_code ignored;
    if (fs::is_regular_file(file, ignored)) return file;
  }
  return {};
}

// The kept reproducer with that file name: the project's, or else the program's. Empty if none.
fs::path kept_file(const std::string& name, const Context& context) {
  std::vector<fs::path> folders{kProjectReproducers};
  for (const fs::path scenarios : context.program.scenario_directories) {
    if (!scenarios.empty()) folders.push_back(scenarios / "regressions");
  }
  if (!context.program.reproducers.empty()) folders.emplace_back(context.program.reproducers);
  for (const fs::path& folder : folders) {
    if (fs::path file = file_in(folder, name); !file.empty()) return file;
  }
  return {};
}

}  // namespace

bool is_kept(std::string_view name, const Context& context) {
  return !kept_file(file_of(name), context).empty();
}

std::string kept_bug(const Scenario& scenario, const Context& context) {
  if (!scenario.mutant.empty()) return is_kept(scenario.mutant, context) ? scenario.mutant : "";
  // The bug that a newcomer understands best, if the system keeps such a run.
  if (std::string name = scenario.protocol->name + "-lost-write"; is_kept(name, context))
    return name;
  std::string first;
  for (const MutantSpec& mutant : scenario.protocol->mutants) {
    const fs::path file = kept_file(file_of(mutant.name), context);
    if (file.empty()) continue;
    if (field_in_head(file, "scenario_name:") == scenario.name) return mutant.name;
    if (first.empty()) first = mutant.name;
  }
  return first;
}

std::string find_reproducer(const std::string& wanted, const Context& context) {
  std::error_code ignored;
  if (fs::exists(wanted, ignored)) return wanted;
  if (const fs::path path = wanted; path.has_parent_path()) {
    // Releases kept all reproducers in one folder, and those paths still work.
    if (path.parent_path().filename() != "regressions") return wanted;
    const fs::path moved = file_in(path.parent_path(), path.filename().string());
    return moved.empty() ? wanted : moved.string();
  }
  for (const std::string& name : {file_of(wanted), wanted}) {
    const fs::path kept = kept_file(name, context);
    if (kept.empty()) continue;
    const fs::path way = fs::proximate(kept, ignored);
    return way.native().starts_with("..") ? fs::weakly_canonical(kept, ignored) : way;
  }
  return wanted;
}

Reproducer read_reproducer(const std::string& wanted, const Context& context) {
  const std::string path = find_reproducer(wanted, context);
  const std::string content = read_run_file(path);
  if (content.starts_with(kTraceMagic)) {
    throw ConfigError(path +
                      " is a trace, not a reproducer: repeat the command that wrote it, with "
                      "--record FILE in place of --trace");
  }
  return prepare_replay(parse_stored(path, content, context.protocols), {}, context.driver())
      .reproducer;
}

fs::path regressions_directory(const Context& context) {
  std::error_code ignored;
  if (fs::is_directory(kProjectReproducers, ignored)) return kProjectReproducers;
  for (const std::string& scenarios : context.program.scenario_directories) {
    if (fs::is_directory(scenarios, ignored)) return fs::path(scenarios) / "regressions";
  }
  return kProjectReproducers;
}

fs::path place_in(const fs::path& directory, const std::string& name) {
  std::error_code ignored;
  const fs::path folder = directory / system_folder(name);
  return (fs::is_directory(folder, ignored) ? folder : directory) / name;
}

fs::path kept_reproducers(const Context& context) {
  const fs::path own = regressions_directory(context);
  const fs::path came_along = context.program.reproducers;
  std::error_code ignored;
  if (context.program.name != Program().name)
    return fs::is_directory(own, ignored) || came_along.empty() ? own : came_along;
  // Seedbed's own reproducers say nothing about a user's project.
  const fs::path clone = fs::weakly_canonical(own / ".." / "..", ignored);
  const fs::path within = fs::current_path(ignored).lexically_relative(clone);
  return within.empty() || *within.begin() == ".." ? fs::path(kProjectReproducers) : own;
}

}  // namespace seedbed
