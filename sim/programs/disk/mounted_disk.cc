#include "sim/programs/disk/mounted_disk.h"

#include <sys/stat.h>

#include <cerrno>
#include <iterator>
#include <utility>

#include "sim/core/hash.h"
#include "sim/os/process/child.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/programs/disk/node_disk.h"

namespace seedbed::programs {

MountedDisk::MountedDisk(FileSystem& file_system, std::shared_ptr<guest::FileTree> names,
                         Scheduler& scheduler, NodeId owner)
    : data(std::make_shared<guest::DataDirectory>(file_system, std::move(names))),
      file_system_(file_system),
      scheduler_(scheduler),
      owner_(owner) {}

MountedDisk::~MountedDisk() {
  file_system_.abandon_operations();
  try {
    data->close();
  } catch (const ChildFailure&) {
    // The host has lost the copy of a mapped file, and with it the stores that were not synced.
  }
}

void MountedDisk::flush() {
  if (!failure_.empty()) throw ChildFailure(failure_);
  while (const auto operation = data->take_operation()) {
    new_volumes.clear();
    file_system_.perform(operation).then(
        [this, operation](const auto& result) { complete(*operation, result); });
    // The calls that have waited for their turn need not wait for a sync.
    if (operation->is_sync() && data->current_turn() != nullptr) wake_all_but(kWorld);
  }
}

void MountedDisk::wake_all_but(NodeId node) {
  for (size_t i = 0; i < wakers.size(); ++i) {
    const auto waker =
        std::next(wakers.begin(), static_cast<ptrdiff_t>((completions_ + i) % wakers.size()));
    if (waker->first != node) waker->second();
  }
}

void MountedDisk::complete(const guest::FileOperation& operation, const Result<Nothing>& result) {
  try {
    data->complete(operation, result ? 0 : result.error() == Error::kNoSpace ? ENOSPC : EIO);
  } catch (const ChildFailure& failure) {
    failure_ = failure.what();
  }
  if (file_system_.take_eviction()) evict_clean_pages();
  ++completions_;
  wake_all_but(kWorld);
}

void MountedDisk::evict_clean_pages() {
  scheduler_.stream().emit({.kind = EventKind::kReached,
                            .node = owner_,
                            .id = hash_bytes(kEvictionProbe),
                            .name = kEvictionProbe});
  for (const auto& [path, file] : file_system_.cached_files()) {
    // A file with a copy on the host may be mapped, and its pages are then in use.
    if (S_ISREG(file->mode) && data->inode_of(file)->content.empty()) FileSystem::evict(*file);
  }
}

}  // namespace seedbed::programs
