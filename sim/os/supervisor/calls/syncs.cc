// The calls that make changes durable. Only the simulated disk has anything to do for them.
#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/files/disk_work.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {
namespace {

// Starts or awaits write-back, but flushes neither the metadata nor the cache of the device.
Outcome sys_sync_file_range(const Call& call) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  call.flags(3, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  if (static_cast<int64_t>(call[1] | call[2]) < 0) return -EINVAL;
  return file == nullptr || S_ISCHR(file->type()) ? -ESPIPE : 0;
}

Outcome sync_descriptor(const Call& call, SyncKind kind) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  return file == nullptr ? -EINVAL : file->handle().sync(call, kind);
}

Outcome sys_fsync(const Call& call) { return sync_descriptor(call, SyncKind::kFile); }
Outcome sys_fdatasync(const Call& call) { return sync_descriptor(call, SyncKind::kData); }

Outcome sys_sync(const Call& call) {
  if (call.kernel.options.data == nullptr) return 0;
  call.kernel.options.data->collect_stores();
  return use_disk(call, {{.kind = FileOperation::Kind::kSyncAll}});
}

Outcome sys_syncfs(const Call& call) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  if (file == nullptr) return 0;
  // A file that is still the host's may lie in a folder of the disk.
  if (Location location = *file->location(); &file_system_over(call, location) == &disk_files())
    file_system_for_change(call, location);
  return sync_descriptor(call, SyncKind::kFileSystem);
}

// A sync for each shared mapping of a file on the disk, as far as an msync(2) covers it.
std::vector<FileOperation> syncs_of_mappings(const Call& call) {
  std::vector<FileOperation> syncs;
  for (const MemoryRegion& region : memory_map_of(call.thread.tracee.id())) {
    const Address from = std::max<Address>(region.begin, call[0]);
    const Address to = std::min<Address>(region.end, call[0] + call[1]);
    if (from >= to || !region.allows('s')) continue;
    std::shared_ptr<Inode> inode = call.kernel.options.data->file_copied_to(region.name);
    if (inode == nullptr) continue;
    if (region.allows('w')) call.kernel.options.data->copy_to_host(*inode, true);
    collect_stores_for_sync(call, *inode);
    syncs.push_back({.kind = FileOperation::Kind::kSync,
                     .file = inode->cached,
                     .offset = region.offset + from - region.begin,
                     .size = to - from,
                     .is_data_only = true,
                     .seen_errors = inode->cached->seen_by_mapping});
  }
  return syncs;
}

Outcome sys_msync(const Call& call) {
  // The kernel checks the arguments. With MS_ASYNC it writes nothing to the host's disk.
  const bool waits = (call[2] & (MS_SYNC | MS_ASYNC)) == MS_SYNC;
  const int64_t result = call.thread.tracee.execute(
      call.with(call[0], call[1], waits ? call[2] ^ (MS_SYNC | MS_ASYNC) : call[2]).raw);
  if (result < 0 || !waits || call.kernel.options.data == nullptr) return result;
  return use_disk(call, syncs_of_mappings(call));
}

}  // namespace

Family sync_calls() {
  return {{"fsync", sys_fsync},   {"fdatasync", sys_fdatasync},
          {"sync", sys_sync},     {"sync_file_range", sys_sync_file_range},
          {"syncfs", sys_syncfs}, {"msync", sys_msync}};
}

}  // namespace seedbed::guest
