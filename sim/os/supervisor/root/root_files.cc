#include "sim/os/supervisor/root/root_files.h"

#include <algorithm>
#include <cerrno>
#include <functional>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/child.h"
#include "sim/os/process/host/closed_environment.h"
#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/host_entries.h"
#include "sim/os/supervisor/root/packed_host.h"

namespace seedbed::guest {
namespace {

Location packed_at(const PackedFiles& files, const std::string& path) {
  const auto entry = files.find(path);
  if (entry == files.end()) return {.path = path};
  const PackedFile& file = entry->second;
  return {.path = path,
          .mode = file.mode,
          .target = S_ISLNK(file.mode) ? file.content : "",
          .user = file.user,
          .group = file.group,
          .source = S_ISREG(file.mode) ? file.content : "",
          .packed = &file};
}

// `link_at` returns the target of a symbolic link, and otherwise an empty text.
std::optional<std::string> without_symbolic_links(
    std::string rest, const std::function<std::string(const std::string&)>& link_at) {
  constexpr int kMaxLinks = 40;
  std::string walked = "/";
  int links = 0;
  for (size_t begin = 0; begin < rest.size();) {
    const size_t end = std::min(rest.find('/', begin), rest.size());
    const std::string name = rest.substr(begin, end - begin);
    begin = end + 1;
    if (name == "..") walked = directory_of(walked);
    if (name.empty() || name == "." || name == "..") continue;
    const std::string target = link_at(path_in(walked, name));
    if (target.empty()) {
      walked = path_in(walked, name);
      continue;
    }
    if (++links > kMaxLinks) return std::nullopt;
    rest.replace(0, end, target);
    if (rest.starts_with('/')) walked = "/";
    begin = 0;
  }
  return walked;
}

std::string bound_source(const RootFiles::Mounts::value_type& bind, const std::string& path) {
  return bind.second.source + path.substr(bind.first.size());
}

}  // namespace

void list_packed(const PackedFiles& files, const std::string& directory,
                 std::map<std::string, mode_t>& listing) {
  const std::string prefix = path_in(directory, "");
  auto entry = files.upper_bound(prefix);
  while (entry != files.end() && entry->first.starts_with(prefix)) {
    const size_t slash = entry->first.find('/', prefix.size());
    if (slash == std::string::npos) {
      listing.emplace(entry->first.substr(prefix.size()), entry->second.mode & S_IFMT);
      ++entry;
    } else {
      entry = files.lower_bound(entry->first.substr(0, slash) + '0');  // '0' follows '/'
    }
  }
}

std::optional<std::string> canonical_in(const PackedFiles& files, const std::string& path) {
  return without_symbolic_links(path, [&](const std::string& at) {
    const auto entry = files.find(at);
    return entry != files.end() && S_ISLNK(entry->second.mode) ? entry->second.content : "";
  });
}

RootFiles::RootFiles(std::shared_ptr<const PackedFiles> image) : image_(std::move(image)) {
  for (const char* folder : {"/etc", "/proc", "/sys"}) add_folder(folder);
  mounts_["/dev"] = {.source = "/dev"};
}

RootFiles::RootFiles(std::shared_ptr<const ClosedEnvironment> closed,
                     std::vector<std::string> needed)
    : closed_(std::move(closed)), needed_(std::move(needed)) {}

std::string RootFiles::canonical(const std::string& path) const {
  const auto link_at = [&](const std::string& at) {
    try {
      return find(at).target;
    } catch (const CallError&) {
      return std::string();  // the host lets nobody look there
    }
  };
  const std::optional<std::string> found =
      has_image() ? canonical_in(*image_, path) : without_symbolic_links(path, link_at);
  if (!found) throw ChildFailure("cannot have " + path + ": its symbolic links form a loop");
  return *found;
}

std::string RootFiles::add_folder(const std::string& path, const PackedFile& if_new) {
  std::string folder = canonical(path);
  if (folder != "/") added_.try_emplace(folder, if_new);
  for (std::string above = folder; above != "/"; above = directory_of(above))
    added_.try_emplace(above, PackedFile{.user = if_new.user, .group = if_new.group});
  return folder;
}

void RootFiles::add_copies(std::vector<CopiedFiles::Copy> copies, IgnoreRules ignored) {
  CHECK(!has_image() && mounts_.empty());
  for (CopiedFiles::Copy& copy : copies) {
    const std::string name = copy.target.substr(copy.target.rfind('/') + 1);
    copy.target = S_ISDIR(type_on_host(copy.source))
                      ? add_folder(copy.target)
                      : path_in(add_folder(directory_of(copy.target)), name);
  }
  copies_ = CopiedFiles(std::move(copies), std::move(ignored), closed_);
}

std::string RootFiles::mount(const std::string& target, Mount mount) {
  using enum Mount::Kind;
  std::string path = canonical(target);
  add_folder(directory_of(path));
  if (mount.kind == kLink && closed_ != nullptr) mount.source = closed_->shown(mount.source);
  if (mount.kind == kLink && mount.source == path) return path;
  if (mount.kind == kVolume || mount.kind == kCopiedVolume || mount.kind == kTmpfs)
    added_[path] = mount.made_up;
  mounts_[path] = std::move(mount);
  return path;
}

const RootFiles::Mounts::value_type* RootFiles::mount_around(const std::string& path) const {
  const Mounts::value_type* innermost = nullptr;
  for (const auto& mount : mounts_) {
    if (is_within(path, mount.first)) innermost = &mount;
  }
  return innermost;
}

bool RootFiles::is_noexec(const std::string& path) const {
  const auto* const mount = mount_around(path);
  return mount != nullptr && mount->second.is_noexec && !is_needed(path, mount->first);
}

bool RootFiles::leads_to_mount(const std::string& path) const {
  return std::ranges::any_of(mounts_, [&](const auto& one) { return is_within(one.first, path); });
}

// True if `path` lies in the same entry of `tmpfs` as a needed folder does.
bool RootFiles::is_needed(const std::string& path, const std::string& tmpfs) const {
  const std::string entry = path.substr(0, path.find('/', tmpfs.size() + 1));
  return path != tmpfs &&
         std::ranges::any_of(needed_, [&](const auto& one) { return is_within(one, entry); });
}

// No node sees the host's /data.
Location RootFiles::find_on_host(const std::string& path) const {
  if (has_image() || is_within(path, "/data")) return {.path = path};
  try {
    return closed_ == nullptr ? on_host({.path = path}) : on_closed_host(*closed_, path, false);
  } catch (const CallError& error) {
    // A folder of the container may lie where the host has a file, or a folder of another user.
    if (error.number != ENOTDIR && error.number != EACCES) throw;
    return {.path = path};
  }
}

void RootFiles::list_host(const std::string& directory,
                          std::map<std::string, mode_t>& listing) const {
  if (!S_ISDIR(find_on_host(directory).mode)) return;
  try {
    closed_ == nullptr ? list_on_host(directory, listing)
                       : list_on_closed_host(*closed_, directory, listing);
  } catch (const CallError& error) {
    if (error.number != EACCES || !added_.contains(directory)) throw;
  }
}

Location RootFiles::find_built(const std::string& path) const {
  return has_image() ? packed_at(*image_, path) : copies_.find(path);
}

void RootFiles::list_built(const std::string& directory,
                           std::map<std::string, mode_t>& listing) const {
  has_image() ? list_packed(*image_, directory, listing) : copies_.list(directory, listing);
}

// The host's own files show through a bind mount, because its programs may be among them.
Location RootFiles::find_existing(const std::string& path) const {
  using enum Mount::Kind;
  const auto* const mount = mount_around(path);
  Location found{.path = path};
  switch (mount == nullptr ? kVolume : mount->second.kind) {
    case kLink: return {.path = path, .mode = S_IFLNK | 0777, .target = mount->second.source};
    case kText:
    case kCopiedVolume: return found;
    case kTmpfs: return is_needed(path, mount->first) ? find_on_host(path) : found;
    case kBind: found = shown_at(path, bound_source(*mount, path), closed_.get()); break;
    case kVolume: found = find_built(path); break;
  }
  if (found.exists()) return found;
  Location of_host = find_on_host(path);
  return of_host.exists() || found.source.empty() ? of_host : found;
}

Location RootFiles::find(const std::string& path) const {
  Location found = find_existing(path);
  return found.exists() || !added_.contains(path) ? found : packed_at(added_, path);
}

void RootFiles::list(const std::string& directory, std::map<std::string, mode_t>& listing) const {
  const auto* const mount = mount_around(directory);
  const Mount::Kind kind = mount == nullptr ? Mount::Kind::kVolume : mount->second.kind;
  if (kind == Mount::Kind::kVolume) {
    list_host(directory, listing);
    list_built(directory, listing);
  } else if (kind == Mount::Kind::kBind) {
    if (!list_source(bound_source(*mount, directory), closed_.get(), listing))
      list_host(directory, listing);
  } else if (kind == Mount::Kind::kTmpfs && is_needed(directory, mount->first)) {
    list_host(directory, listing);
  }
  list_packed(added_, directory, listing);
  list_mounts(directory, listing);
}

void RootFiles::list_mounts(const std::string& directory,
                            std::map<std::string, mode_t>& listing) const {
  const std::string prefix = path_in(directory, "");
  for (const auto& [target, mount] : mounts_) {
    if (!target.starts_with(prefix)) continue;
    const std::string entry = target.substr(0, target.find('/', prefix.size()));
    if (const mode_t type = find(entry).mode & S_IFMT) listing[entry.substr(prefix.size())] = type;
  }
}

}  // namespace seedbed::guest
