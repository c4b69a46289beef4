#include "sim/driver/load/scenario_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <set>
#include <system_error>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/load/files_read.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/programs/compose/project.h"
#include "sim/run/suggest.h"

namespace seedbed {

namespace fs = std::filesystem;

namespace {

bool is_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

bool looks_like_a_path(std::string_view wanted) {
  return wanted.starts_with('/') || wanted.starts_with("./") || wanted.starts_with("../") ||
         has_scenario_suffix(wanted);
}

// Of two files with one name, find() takes the text.
bool is_found_by_name(const fs::path& path) {
  if (path.extension() != kJsonScenarioSuffix) return path.extension() == kScenarioSuffix;
  return !is_file(fs::path(path).replace_extension(kScenarioSuffix));
}

}  // namespace

ScenarioFiles::ScenarioFiles(const std::vector<ScenarioDirectory>& directories) {
  for (const ScenarioDirectory& directory : directories) {
    std::error_code error;
    const fs::path path = fs::canonical(directory.path, error);
    if (error || !fs::is_directory(path, error)) continue;
    const auto same = std::find_if(directories_.begin(), directories_.end(),
                                   [&](const auto& known) { return known.path == path; });
    if (same == directories_.end()) {
      directories_.push_back({path, directory.found_from_everywhere});
    } else {
      same->found_from_everywhere |= directory.found_from_everywhere;
    }
  }
}

ScenarioFile ScenarioFiles::find(const std::string& wanted) const {
  if (is_file(wanted)) return {.name = wanted, .path = fs::absolute(wanted)};
  for (const ScenarioDirectory& directory : directories_) {
    for (const std::string& name : {wanted + std::string(kScenarioSuffix), wanted,
                                    wanted + std::string(kJsonScenarioSuffix)}) {
      const fs::path path = directory.path / name;
      if (!wanted.starts_with('/') && is_file(path)) {
        return {.name = fs::path(name).replace_extension().string(),
                .path = path,
                .found_from_everywhere = directory.found_from_everywhere};
      }
    }
  }
  // As Docker Compose looks for them.
  for (const char* name :
       {"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}) {
    const fs::path path = (fs::path(wanted) / name).lexically_normal();
    if (!wanted.empty() && is_file(path))
      return {.name = path.string(), .path = fs::absolute(path)};
  }
  unknown(wanted);
}

std::vector<std::string> ScenarioFiles::of_system(const std::string& system) const {
  const std::string prefix = system.ends_with('/') ? system : system + '/';
  std::vector<std::string> names;
  for (const ScenarioFile& file : all()) {
    if (file.name.starts_with(prefix)) names.push_back(file.name);
  }
  std::stable_partition(names.begin(), names.end(), [](const std::string& name) {
    return name.ends_with("/calm") || name.ends_with("/crashes") || name.ends_with("/everything");
  });
  return names;
}

void ScenarioFiles::unknown(const std::string& wanted) const {
  constexpr size_t kMaxNamedScenarios = 3;
  if (std::vector<std::string> own = of_system(wanted); !own.empty()) {
    own.resize(std::min(own.size(), kMaxNamedScenarios));
    throw ConfigError(fmt::format(
        "name one of the scenarios of '{}', such as {} (seedbed list scenarios {})", wanted,
        join_with(own, ", "), own.front().substr(0, wanted.find_last_not_of('/') + 1)));
  }
  std::error_code ignored;
  if (fs::is_directory(wanted, ignored)) {
    std::set<std::string> files;
    for (const fs::directory_entry& entry : fs::directory_iterator(wanted, ignored)) {
      if (has_scenario_suffix(entry.path().string())) files.insert(entry.path().string());
    }
    throw ConfigError(fmt::format(
        "{}: a directory, not a scenario; {}", wanted,
        files.empty() ? "it has no Compose file and no " + std::string(kScenarioSuffix) + " file"
                      : "name one of its files: " + join_first(files, kMaxNamedScenarios)));
  }
  std::vector<std::string> names;
  for (const ScenarioFile& file : all()) names.push_back(file.name);
  if (looks_like_a_path(wanted)) {
    throw ConfigError(fmt::format("{}: there is no such file (seedbed list scenarios)", wanted));
  }
  throw ConfigError(unknown_name("scenario", wanted, names, "seedbed list scenarios"));
}

std::vector<ScenarioFile> ScenarioFiles::all() const {
  std::vector<ScenarioFile> files;
  std::set<std::string> seen;
  for (const ScenarioDirectory& directory : directories_) {
    std::error_code error;
    fs::recursive_directory_iterator entry(directory.path, error), end;
    for (; !error && entry != end; entry.increment(error)) {
      if (!is_found_by_name(entry->path()) || !is_file(entry->path())) continue;
      const std::string name =
          entry->path().lexically_relative(directory.path).replace_extension().string();
      if (!seen.insert(name).second) continue;  // an earlier directory has it
      files.push_back({.name = name,
                       .path = entry->path(),
                       .found_from_everywhere = directory.found_from_everywhere});
    }
  }
  std::sort(files.begin(), files.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return files;
}

bool has_json_suffix(std::string_view path) {
  return ascii_lower(path).ends_with(kJsonScenarioSuffix);
}

bool has_scenario_suffix(std::string_view path) {
  return path.ends_with(kScenarioSuffix) || has_json_suffix(path) ||
         compose_file::is_compose_file(path);
}

std::string read_file(const fs::path& path) {
  std::optional<std::string> content = file_bytes(path);
  if (!content)
    throw ConfigError(fmt::format("{}: cannot be read: {}", path.string(), std::strerror(errno)));
  note_input(path);
  return std::move(*content);
}

}  // namespace seedbed
