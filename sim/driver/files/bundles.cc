#include "sim/driver/files/bundles.h"

#include <fmt/format.h>

#include "sim/core/join.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/image/bundle.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

constexpr size_t kMaxOverlayFiles = 200'000;

// The entry of the real `file` replaces that at `target`. A folder that the bundle has stays.
void replace_packed_file(const std::filesystem::path& file, const std::string& target,
                         guest::PackedHost& host) {
  struct stat status {};
  if (lstat(file.c_str(), &status) != 0) return;
  const auto old = host.files.find(target);
  if (S_ISDIR(status.st_mode) && old != host.files.end() && S_ISDIR(old->second.mode)) return;
  guest::PackedFile packed{.mode = status.st_mode, .modified = status.st_mtime};
  if (S_ISLNK(status.st_mode)) {
    packed.content = read_symlink(file);
  } else if (S_ISREG(status.st_mode)) {
    packed.content = canonical(file);
  } else if (S_ISDIR(status.st_mode)) {
    host.listed.insert(target);
  } else {
    return;
  }
  host.files[target] = std::move(packed);
}

std::string file_to_replace(const std::filesystem::path& file, const guest::PackedHost& host) {
  const auto common_names = [&](const std::filesystem::path& other) {
    const auto end =
        std::mismatch(std::reverse_iterator(file.end()), std::reverse_iterator(file.begin()),
                      std::reverse_iterator(other.end()), std::reverse_iterator(other.begin()));
    return std::distance(std::reverse_iterator(file.end()), end.first);
  };
  std::vector<std::string> best;
  ptrdiff_t most = 1;
  for (const auto& [path, packed] : host.files) {
    const ptrdiff_t names = S_ISREG(packed.mode) && !packed.withheld_size ? common_names(path) : 0;
    if (names > std::exchange(most, std::max(most, names))) best.clear();
    if (names == most) best.push_back(path);
  }
  if (best.size() == 1) return best.front();
  throw ConfigError(fmt::format(
      "--overlay: the run has read {}; give a folder that has the file at its place in the project",
      best.empty() ? "no file called " + file.filename().string()
                   : "several such files, " + join_with(best, " and ")));
}

void put_on_top(const std::string& path, const Scenario& scenario, guest::PackedHost& host) {
  std::error_code error;
  const std::filesystem::path source = std::filesystem::canonical(path, error);
  if (error) throw ConfigError(fmt::format("--overlay {}: {}", path, error.message()));
  if (!is_directory(source))
    return replace_packed_file(source, file_to_replace(source, host), host);
  const std::string project = project_of(scenario);
  bool replaces_any = false;
  size_t files = 0;
  for (std::filesystem::recursive_directory_iterator entry(source); entry != end(entry); ++entry) {
    if (++files > kMaxOverlayFiles)
      throw ConfigError(
          fmt::format("--overlay {}: it has more than {} files", path, kMaxOverlayFiles));
    if (entry->path().filename() == ".git") {
      entry.disable_recursion_pending();
    } else {
      const std::string way = entry->path().lexically_relative(source);
      const std::string target = guest::path_in(project, way);
      replaces_any |= !host.content_of(target).empty();
      replace_packed_file(entry->path(), target, host);
    }
  }
  if (replaces_any) return;
  throw ConfigError(
      fmt::format("--overlay {}: it replaces nothing that the run has read. A folder lies over the "
                  "project {}, so give each file its path below that, or name the file itself",
                  path, project));
}

}  // namespace

std::string reproducer_in_bundle(const std::string& path) {
  return container::open_bundle(path)->reproducer;
}

void use_bundle(const std::string& path, const std::vector<std::string>& overlays,
                Scenario& scenario) {
  if (!container::is_bundle(path))
    throw ConfigError(fmt::format("the bundle {} is gone, or is none", path));
  const std::shared_ptr<const container::Bundle> packed = container::open_bundle(path);
  use_host(packed, own_inputs(scenario));
  if (overlays.empty()) return;
  const auto overlaid = std::make_shared<container::Bundle>(*packed);
  for (const std::string& overlay : overlays) put_on_top(overlay, scenario, *overlaid);
  use_host(overlaid, own_inputs(scenario));
}

std::vector<std::string> gaps_of_bundle(const Scenario& scenario) {
  const ProgramScope scope(scenario.inputs);
  const guest::PackedHost* const host = guest::PackedHost::active();
  std::vector<std::string> gaps;
  if (host != nullptr && !host->withheld_paths.empty())
    gaps.push_back("the bundle lacks the content of " + join_first(host->withheld_paths, 3));
  if (host != nullptr && !host->unknown_paths.empty()) {
    gaps.push_back("the bundle does not know these paths, which count as absent: " +
                   join_first(host->unknown_paths, 3));
  }
  return gaps;
}

std::filesystem::path folder_for_debugger() {
  const guest::PackedHost* const host = guest::PackedHost::active();
  if (host == nullptr) return {};
  std::filesystem::path folder = make_scratch_folder();
  for (const auto& [path, packed] : host->files) {
    const std::string content = host->content_of(path);
    const std::string name = path.substr(path.rfind('/') + 1);
    std::error_code ignored;  // the first file of a name counts
    if (!content.empty() && !name.empty() && !name.starts_with('.'))
      std::filesystem::create_symlink(content, folder / name, ignored);
  }
  return folder;
}

}  // namespace seedbed
