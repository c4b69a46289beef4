#include "sim/programs/disk/node_disk.h"

#include <cerrno>
#include <filesystem>
#include <set>
#include <utility>

#include "sim/child/child.h"
#include "sim/child/host/host_view.h"
#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/guest/data/data_directory.h"
#include "sim/guest/file_tree.h"
#include "sim/guest/root/root_files.h"
#include "sim/programs/disk/file_system.h"
#include "sim/programs/disk/image.h"

namespace seedbed::programs {
namespace {

FileSystemOptions file_system_options(const NodeDiskOptions& wanted,
                                      const guest::GuestOptions& node) {
  FileSystemOptions options{.type = wanted.file_system,
                            .file_sync_saves_name = wanted.file_sync_saves_name,
                            .torn_sectors = wanted.torn_sectors,
                            .evict_percent = wanted.evict_percent};
  if (wanted.capacity_bytes) options.capacity_bytes = *wanted.capacity_bytes;
  if (wanted.image) options.image = image_made_by(*wanted.image, node);
  return options;
}

// The end of `path` need not exist.
std::string weakly_canonical_on_host(const std::filesystem::path& path) {
  if (std::optional<std::string> found = host_view().canonical(path)) return std::move(*found);
  if (!path.has_relative_path()) return path;
  return (weakly_canonical_on_host(path.parent_path()) / path.filename()).lexically_normal();
}

// `paths` are relative to `start`. Throws ChildFailure.
std::set<std::string> canonical_folders(const std::vector<std::string>& paths,
                                        const std::string& start, const guest::FileTree& files) {
  const ChildDoor door;
  std::set<std::string> folders;
  for (const std::string& path : paths) {
    std::error_code error;
    const auto absolute = std::filesystem::current_path(error) / start / path;
    std::string folder = files.shown(weakly_canonical_on_host(absolute));
    while (folder.ends_with('/')) folder.pop_back();
    if (error || !may_lie_on_disk(folder))
      throw ChildFailure("cannot have " + absolute.string() + " on its disk");
    folders.insert(std::move(folder));
  }
  return folders;
}

std::set<std::string> folders_in_image(const guest::RootFiles& root) {
  for (const std::string& folder : root.disk_folders) {
    if (!may_lie_on_disk(folder)) throw ChildFailure("cannot have " + folder + " on its disk");
  }
  return {root.disk_folders.begin(), root.disk_folders.end()};
}

}  // namespace

bool may_lie_on_disk(const std::string& folder) {
  return !folder.empty() && folder != "/" && folder != "/dev" &&
         !guest::is_within(folder, "/proc") && !guest::is_within(folder, "/sys");
}

NodeDisk::NodeDisk(Env& env, NodeDiskOptions wanted, std::function<void()> wake)
    : env_(env), wanted_(std::move(wanted)), wake_(std::move(wake)) {}

NodeDisk::~NodeDisk() {
  if (file_system_ != nullptr) file_system_->abandon_operations();
  try {
    if (data_ != nullptr) data_->close();
  } catch (const ChildFailure&) {
    // The host has lost the copy of a mapped file, and with it the stores that were not synced.
  }
}

void NodeDisk::fill_in(guest::GuestOptions& options) {
  Disk& disk = env_.disk();
  if (!DiskVolume::fits(disk))
    throw ChildFailure("needs a simulated disk of its own, so it cannot be a component");
  DiskVolume* volume = DiskVolume::mounted_on(disk);
  if (volume == nullptr) {
    volume = &DiskVolume::mount(
        std::make_unique<FileSystem>(disk, env_.self(), file_system_options(wanted_, options)));
  }
  file_system_ = &dynamic_cast<FileSystem&>(*volume);
  const guest::RootFiles* const root = options.files->own_root();
  options.data = data_ = std::make_shared<guest::DataDirectory>(
      *file_system_, options.files,
      root != nullptr
          ? folders_in_image(*root)
          : canonical_folders(wanted_.folders, options.command.directory, *options.files));
  stores_collected_ = env_.now();
}

void NodeDisk::flush() {
  if (!failure_.empty()) throw ChildFailure(failure_);
  // Background write-back also covers pages that were changed through a mapping.
  if (env_.now() - stores_collected_ >= FileSystem::kWriteBackPeriod) {
    stores_collected_ = env_.now();
    data_->collect_stores();
  }
  while (const auto operation = data_->take_operation()) {
    file_system_->perform(operation).then(
        [this, operation](const auto& result) { complete(*operation, result); });
    // The calls that have waited for their turn need not wait for a sync.
    if (operation->is_sync() && data_->current_turn() != nullptr) wake_();
  }
}

bool NodeDisk::changes_without_flush() const { return data_->allows_stores(); }

void NodeDisk::complete(const guest::FileOperation& operation, const Result<Nothing>& result) {
  try {
    data_->complete(operation, result ? 0 : result.error() == Error::kNoSpace ? ENOSPC : EIO);
  } catch (const ChildFailure& failure) {
    failure_ = failure.what();
  }
  if (file_system_->take_eviction()) evict_clean_pages();
  wake_();
}

void NodeDisk::evict_clean_pages() {
  env_.scheduler().stream().emit({.kind = EventKind::kReached,
                                  .node = env_.self(),
                                  .id = hash_bytes(kEvictionProbe),
                                  .name = kEvictionProbe});
  for (const auto& [path, file] : file_system_->cached_files()) {
    // A file with a copy on the host may be mapped, and its pages are then in use.
    if (S_ISREG(file->mode) && data_->inode_of(file)->content.empty()) FileSystem::evict(*file);
  }
}

}  // namespace seedbed::programs
