#include "tools/cli/init/project_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <set>
#include <string_view>
#include <system_error>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/load/scenario_files.h"

namespace seedbed::init {
namespace {

namespace fs = std::filesystem;

bool is_build_product(const fs::path& path) {
  constexpr std::array<std::string_view, 9> kNames{"build",
                                                   "target",
                                                   "node_modules",
                                                   "__pycache__",
                                                   "testdata",
                                                   "reproducers",
                                                   "seedbed_reproducers",
                                                   "Cargo.lock",
                                                   "package-lock.json"};
  const std::string name = path.filename();
  return (name.starts_with('.') && name != ".gitignore") ||
         std::find(kNames.begin(), kNames.end(), name) != kNames.end();
}

// Adds the file `source`, or all files below it, under the path `target`.
void add_files(ProjectFiles& files, const fs::path& source, const fs::path& target) {
  if (!fs::is_directory(source)) {
    files[target] = {.content = read_file(source),
                     .is_executable = (fs::status(source).permissions() & fs::perms::owner_exec) !=
                                      fs::perms::none};
    return;
  }
  for (const fs::directory_entry& entry : fs::directory_iterator(source)) {
    if (!is_build_product(entry)) add_files(files, entry, target / entry.path().filename());
  }
}

// The paths in `folder` that keep a file from being created, dangling links included.
std::set<std::string> taken_paths(const ProjectFiles& files, const fs::path& folder) {
  std::set<std::string> taken;
  std::error_code ignored;
  for (const auto& [file, unused] : files) {
    for (fs::path path = file; !path.empty(); path = path.parent_path()) {
      if (fs::exists(fs::symlink_status(folder / path, ignored)) &&
          (path == file || !fs::is_directory(folder / path, ignored)))
        taken.insert(path);
    }
  }
  return taken;
}

void create_file(const fs::path& path, const ProjectFile& file) {
  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  if (error) {
    throw ConfigError(fmt::format("the folder '{}' cannot be created: {}",
                                  path.parent_path().string(), error.message()));
  }
  std::FILE* const out = std::fopen(path.c_str(), "wx");  // x: fails if the file exists
  if (out == nullptr) {
    throw ConfigError(
        fmt::format("'{}' cannot be created: {}", path.string(), std::strerror(errno)));
  }
  const size_t written = std::fwrite(file.content.data(), 1, file.content.size(), out);
  if (std::fclose(out) != 0 || written != file.content.size()) {
    throw OutputError(
        fmt::format("'{}' could not be written: {}", path.string(), std::strerror(errno)));
  }
  if (file.is_executable) fs::permissions(path, fs::perms::owner_exec, fs::perm_options::add);
}

}  // namespace

ProjectFiles read_project(const fs::path& folder, const Project& project) {
  ProjectFiles files;
  add_files(files, folder, "");
  // In the repository a project finds its library in "../". In the copy, the library is in "./".
  for (auto& [path, file] : files) {
    for (const std::string& library : project.library()) {
      for (size_t at = 0; (at = file.content.find("../" + library, at)) != std::string::npos;)
        file.content.erase(at, 1);
    }
  }
  for (const std::string& library : project.library())
    add_files(files, folder.parent_path() / library, library);
  return files;
}

void write_project(const ProjectFiles& files, const fs::path& folder) {
  std::error_code ignored;
  if (fs::exists(fs::symlink_status(folder, ignored)) && !fs::is_directory(folder, ignored))
    throw ConfigError(fmt::format("'{}' exists and is no folder: name another", folder.string()));
  if (const std::set<std::string> taken = taken_paths(files, folder); !taken.empty()) {
    throw ConfigError(fmt::format(
        "{} already has {}, so nothing was written: name a new or empty folder",
        folder == "." ? "this folder" : "'" + folder.string() + "'", join_with(taken, ", ")));
  }
  for (const auto& [path, file] : files) create_file(folder / path, file);
}

}  // namespace seedbed::init
