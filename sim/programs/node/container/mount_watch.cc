#include "sim/programs/node/container/mount_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/guard.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/call.h"
#include "sim/programs/records/values.h"
#include "sim/run/roles/unsimulated_use.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxReportedPathBytes = 200;

std::string without_links(const guest::FileTree& files, const std::string& path) {
  const ChildDoor door;
  try {
    return files.resolve(path, guest::Follow::kYes, {}).path;
  } catch (const guest::CallError&) {
    return path;
  }
}

}  // namespace

void MountWatch::add(NodeId node, const RolePlan& role, guest::FileTree& files) {
  std::vector<Mount>& mounts = mounts_[node];
  if (mounts.empty()) {
    for (const auto& [target, source] : role.shared_mounts)
      mounts.push_back({node, role.name(), source, target, without_links(files, target),
                        role.container.has_value()});
    for (const std::string& target : role.host_sockets)
      mounts.push_back({node, role.name(), "", target, without_links(files, target)});
  }
  if (mounts.empty()) return;
  files.on_use = [this, &mounts](const std::string& path, guest::PathUse use) {
    for (const Mount& mount : mounts) note(mount, path, use);
  };
}

void MountWatch::note(const Mount& mount, const std::string& path, guest::PathUse use) {
  if (!guest::is_within(path, mount.resolved_target)) return;
  if (mount.source.empty())
    return report(mount, {kUnsimulatedUseProbe, fmt::format("{} looked for the host's socket {}",
                                                            mount.role, mount.target)});
  const std::string rest = path.substr(mount.resolved_target.size());
  // Python writes this cache beside mounted sources, and works without it.
  if (rest.ends_with('/') || rest.find("/__pycache__") != std::string::npos) return;
  if (use == guest::PathUse::kAppend) logs_.insert(mount.source + rest);
  const bool writes = use == guest::PathUse::kChange;
  note_user(mount, use == guest::PathUse::kList ? rest + "/" : rest, writes);
  if (!writes) return;
  const std::string folder = rest.substr(0, rest.rfind('/') + 1);
  users_[mount.source + folder].only_logs_changed &= logs_.contains(mount.source + rest);
  note_user(mount, folder, writes);
}

// The order does not matter, because a reader may keep its file open or wait for a change.
void MountWatch::note_user(const Mount& mount, const std::string& rest_of_path, bool writes) {
  const std::string file = mount.source + rest_of_path;
  Users& users = users_[file];
  (writes ? users.writers : users.readers).try_emplace(mount.node, &mount);
  for (const auto& [node, other] : writes ? users.readers : users.writers) {
    if (node == mount.node) continue;
    const Mount& reader = writes ? *other : mount;
    const std::string path = reader.target + file.substr(reader.source.size());
    // A reloader walks the whole tree of sources, and so also lists an empty folder for logs.
    const bool lists_sources =
        file.ends_with('/') && (holds_sources(reader, file) ||
                                (users.only_logs_changed && holds_sources(reader, reader.source)));
    const char* const probe = lists_sources ? kListedSourcesProbe : kUnsimulatedUseProbe;
    report(reader,
           {probe, fmt::format("{} used {}, which another node ({}) changed in a shared mount",
                               reader.role, one_line(path, kMaxReportedPathBytes),
                               writes ? mount.role : other->role)});
  }
}

// Programs list the folders of their sources to find modules. A folder through which services hand
// files to each other begins empty, apart from a file such as .gitkeep.
bool MountWatch::holds_sources(const Mount& mount, const std::string& folder) const {
  constexpr size_t kMaxNames = 100;
  const bool is_bind_mount = folder.starts_with('.') || folder.starts_with('/');
  if (!mount.is_of_container || !is_bind_mount) return false;
  const ChildDoor door;
  std::error_code ignored;
  const std::vector<std::string> names =
      host_view().names_in(std::filesystem::path(directory_) / folder, kMaxNames, ignored);
  return std::ranges::any_of(names, [](const std::string& name) { return !name.starts_with('.'); });
}

void MountWatch::report(const Mount& mount, Finding finding) {
  if (reported_.insert({mount.role, mount.target, finding.probe}).second)
    findings_.push_back(std::move(finding));
}

}  // namespace seedbed::programs
