// Syncs, and mappings of files. Outside of the data directory a sync has nothing to do, because
// private files survive every crash. mmap(2) and msync(2) arrive only if there is a data directory.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <fstream>
#include <sstream>
#include <utility>

#include "sim/guest/calls/data_files.h"
#include "sim/guest/calls/disk_work.h"
#include "sim/guest/calls/io.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/data/data_directory.h"

namespace seedbed::guest {
namespace {

FileOperation sync_of(const Call& call, const Inode& inode) {
  call.kernel.options.data->collect_stores(inode);
  return {.kind = FileOperation::Kind::kSync, .file = inode.cached};
}

// Starts or awaits write-back, but flushes neither the metadata nor the cache of the device.
Outcome sys_sync_file_range(const Call& call) {
  return call.description(call.integer(0))->location() != nullptr ? 0 : -EINVAL;
}

// fdatasync(2) also makes the size durable, so the two calls do not differ here.
Outcome sys_fsync(const Call& call) {
  const Inode* const inode = inode_on_disk(call, call.integer(0));
  if (inode == nullptr) return sys_sync_file_range(call);
  if ((call.description(call.integer(0))->flags & O_PATH) != 0) return -EBADF;
  return use_disk(call, {sync_of(call, *inode)});
}

Outcome sys_sync(const Call& call) {
  if (call.kernel.options.data == nullptr) return 0;
  call.kernel.options.data->collect_stores();
  return use_disk(call, {{.kind = FileOperation::Kind::kSyncAll}});
}

Outcome sys_syncfs(const Call& call) {
  const Inode* const inode = inode_on_disk(call, call.integer(0));
  if (inode == nullptr) return sys_sync_file_range(call);
  call.kernel.options.data->collect_stores();
  return use_disk(call, {{.kind = FileOperation::Kind::kSyncAll, .file = inode->cached}});
}

Outcome sys_mmap(const Call& call) {
  if (!call.process.descriptors.contains(call.integer(4))) return call.pass_to_kernel();
  const Description& file = *call.description(call.integer(4));
  if (!is_data_file(call, call.integer(4)))
    return file.is_host_file() ? read_host_file(call, file) : call.pass_to_kernel();
  const std::shared_ptr<Inode> inode = file.location()->inode;
  // A mapping without access is a reservation, which mprotect(2) may open for writing.
  const bool may_write = (call[2] & PROT_WRITE) != 0 || call[2] == PROT_NONE;
  const bool is_writable =
      may_write && (call[3] & MAP_SHARED) != 0 && (file.flags & O_ACCMODE) == O_RDWR;
  std::vector<FileOperation> operations;
  if (inode->cached->needs_read)
    operations.push_back({.kind = FileOperation::Kind::kRead, .file = inode->cached});
  return use_disk(call, std::move(operations), [=] {
    call.kernel.options.data->copy_to_host(*inode, is_writable);
    return call.execute();
  });
}

// The files of the data directory that have a shared mapping in the range of an msync(2).
std::vector<std::shared_ptr<Inode>> files_mapped_in_range(const Call& call) {
  std::vector<std::shared_ptr<Inode>> files;
  std::ifstream maps(fmt::format("/proc/{}/maps", call.thread.tracee.id()));
  for (std::string line; std::getline(maps, line);) {
    std::istringstream fields(line);
    Address begin = 0;
    Address end = 0;
    char dash = 0;
    std::string permissions, offset, device, number, path;
    fields >> std::hex >> begin >> dash >> end >> permissions >> offset >> device >> number;
    if (end <= call[0] || begin >= call[0] + call[1] || !permissions.ends_with('s')) continue;
    std::getline(fields >> std::ws, path);
    std::shared_ptr<Inode> inode = call.kernel.options.data->file_copied_to(path);
    if (inode == nullptr || (!files.empty() && files.back() == inode)) continue;
    if (permissions[1] == 'w') call.kernel.options.data->copy_to_host(*inode, true);
    files.push_back(std::move(inode));
  }
  return files;
}

Outcome sys_msync(const Call& call) {
  // The kernel checks the arguments. With MS_ASYNC it writes nothing to the host's disk.
  const bool waits = (call[2] & (MS_SYNC | MS_ASYNC)) == MS_SYNC;
  const int64_t result = call.thread.tracee.execute(
      call.with(call[0], call[1], waits ? call[2] ^ (MS_SYNC | MS_ASYNC) : call[2]).raw);
  if (result < 0 || !waits) return result;
  std::vector<FileOperation> operations;
  for (const auto& inode : files_mapped_in_range(call)) operations.push_back(sync_of(call, *inode));
  return use_disk(call, std::move(operations));
}

}  // namespace

Family sync_calls() {
  return {{"fsync", sys_fsync},   {"fdatasync", sys_fsync},
          {"sync", sys_sync},     {"sync_file_range", sys_sync_file_range},
          {"syncfs", sys_syncfs}, {"mmap", sys_mmap},
          {"msync", sys_msync}};
}

}  // namespace seedbed::guest
