// The members of FileTree that deal with mounts, and with the folders on the disk.
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest {

void FileTree::set_root(std::shared_ptr<const RootFiles> root) {
  own_root_ = std::move(root);
  if (own_root_->has_image()) {
    shared_.clear();
    closed_ = nullptr;
  }
  for (const std::string& path : std::vector(shared_)) {
    for (const auto& [target, mount] : own_root_->mounts()) {
      if (mount.kind != Mount::Kind::kBind) continue;
      const std::string source = shown(mount.source);
      if (is_within(source, path)) shared_.push_back(target);
      if (is_within(path, source)) shared_.push_back(target + path.substr(source.size()));
    }
  }
}

bool FileTree::is_in_image() const { return own_root_ != nullptr && own_root_->has_image(); }

bool FileTree::is_read_only(const std::string& path) const {
  if (own_root_ == nullptr) return false;
  if (const auto* const mount = own_root_->mount_around(path)) return mount->second.is_read_only;
  const auto holds_it = [&](const std::string& folder) { return is_within(path, folder); };
  return own_root_->is_read_only && !holds_it("/dev") && !holds_it("/proc") &&
         std::ranges::none_of(own_root_->disk_folders, holds_it);
}

bool FileTree::is_noexec(const std::string& path) const {
  return own_root_ != nullptr && own_root_->is_noexec(path);
}

void FileTree::empty_mount(const std::string& target) {
  std::erase_if(entries_, [&](const auto& entry) {
    return is_within(entry.first, target) && !is_on_disk(entry.first) &&
           own_root_->mount_around(entry.first)->first == target;
  });
  copies_.erase(target);
}

uint64_t FileTree::bytes_in_tmpfs(const std::string& target) const {
  const std::string prefix = path_in(target, "");
  uint64_t pages = 0;
  for (auto entry = entries_.lower_bound(prefix);
       entry != entries_.end() && entry->first.starts_with(prefix); ++entry) {
    struct stat status {};
    if (entry->second != nullptr && entry->second->cached == nullptr &&
        stat(entry->second->content.c_str(), &status) == 0)
      pages += (static_cast<uint64_t>(status.st_size) + kPageBytes - 1) / kPageBytes;
  }
  return pages * kPageBytes;
}

void FileTree::take_room(const Location& file, uint64_t bytes) {
  const auto* const mount = own_root_ == nullptr ? nullptr : own_root_->mount_around(file.path);
  if (mount == nullptr || mount->second.capacity_bytes == 0) return;
  uint64_t& used = tmpfs_bounds_[mount->first];
  if (used + bytes > mount->second.capacity_bytes) used = bytes_in_tmpfs(mount->first);
  if (used + bytes > mount->second.capacity_bytes) throw CallError{ENOSPC};
  used += bytes;
}

void FileTree::set_disk_folders(DiskFolders folders, std::shared_ptr<FileTree> disk) {
  disk_folders_ = std::move(folders);
  common_disk_ = std::move(disk);
}

std::string FileTree::path_on_disk(const std::string& path) const {
  const auto innermost = std::find_if(disk_folders_.rbegin(), disk_folders_.rend(),
                                      [&](const auto& one) { return is_within(path, one.first); });
  if (innermost == disk_folders_.rend()) return "";
  const auto& [folder, on_disk] = *innermost;
  const auto* const mount = own_root_ == nullptr ? nullptr : own_root_->mount_around(path);
  if (mount != nullptr && is_within(mount->first, folder) &&
      (mount->second.kind == Mount::Kind::kTmpfs || mount->second.kind == Mount::Kind::kText))
    return "";
  return on_disk + path.substr(folder.size());
}

std::string FileTree::path_of_disk_file(const std::string& on_disk) const {
  for (const auto& [folder, place] : disk_folders_) {
    if (is_within(on_disk, place)) return folder + on_disk.substr(place.size());
  }
  return "";
}

}  // namespace seedbed::guest
