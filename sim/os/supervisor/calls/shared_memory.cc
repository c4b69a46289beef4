// System V shared memory. A segment is a private file that processes map, so the host's own
// segments are never touched, and all segments end with the node's programs.
#include <fcntl.h>
#include <linux/capability.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/data/host_copy.h"
#include "sim/os/supervisor/trace/host_memory.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxSegments = 4096;
constexpr uint32_t kHugePageSizeBits = 0x3fU << 26;
constexpr uint32_t kSegmentFlags =
    ACCESSPERMS | IPC_CREAT | IPC_EXCL | SHM_NORESERVE | SHM_HUGETLB | kHugePageSizeBits;

uint64_t attachments_of(const Kernel& kernel, const SharedSegment& segment) {
  uint64_t count = 0;
  for (const auto& process : kernel.processes) {
    for (const auto& [address, attached] : process->segments) count += attached.get() == &segment;
  }
  return count;
}

// A segment that is marked for removal exists until its last process has detached it.
void drop_removed_segments(Kernel& kernel) {
  std::erase_if(kernel.segments, [&](const auto& entry) {
    return entry.second->is_removed && attachments_of(kernel, *entry.second) == 0;
  });
}

std::shared_ptr<SharedSegment> named_segment(const Call& call) {
  drop_removed_segments(call.kernel);
  const auto found = call.kernel.segments.find(call.integer(0));
  if (found == call.kernel.segments.end()) throw CallError{EINVAL};
  return found->second;
}

// `wanted` has bits of access(2), such as R_OK.
void require_segment_access(const Call& call, const SharedSegment& segment, int wanted) {
  const Credentials& who = call.process.credentials;
  const int shift = who.user.effective == segment.user ? 6 : who.is_in_group(segment.group) ? 3 : 0;
  if ((wanted & ~(segment.file.mode >> shift)) != 0 &&
      !call.process.capabilities.has(CAP_IPC_OWNER))
    throw CallError{EACCES};
}

Outcome sys_shmget(const Call& call) {
  const key_t key = call.integer(0);
  const uint64_t size = call[1];
  const int flags = call.lenient_flags(2, kSegmentFlags);
  drop_removed_segments(call.kernel);
  for (const auto& [id, segment] : call.kernel.segments) {
    if (key == IPC_PRIVATE || segment->key != key) continue;
    if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return -EEXIST;
    if (size > segment->size) return -EINVAL;
    require_segment_access(call, *segment, (flags >> 6 | flags >> 3 | flags) & S_IRWXO);
    return id;
  }
  if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) return -ENOENT;
  if (size == 0) return -EINVAL;
  if (size > kMachineMemoryBytes || (flags & SHM_HUGETLB) != 0) return -ENOMEM;
  if (call.kernel.segments.size() >= kMaxSegments) return -ENOSPC;
  const auto segment = std::make_shared<SharedSegment>();
  segment->key = key;
  segment->size = size;
  segment->creator = call.process.id;
  segment->user = call.process.credentials.user.effective;
  segment->group = call.process.credentials.group.effective;
  segment->file.mode = flags & 0777;
  call.kernel.options.files->provide_content(segment->file);
  HostCopy(segment->file.content).resize(size);
  call.kernel.segments[++call.kernel.segments_made] = segment;
  return call.kernel.segments_made;
}

Outcome sys_shmat(const Call& call) {
  const std::shared_ptr<SharedSegment> segment = named_segment(call);
  const int flags = call.lenient_flags(2, SHM_RDONLY | SHM_RND | SHM_REMAP | SHM_EXEC);
  const Address wanted = (flags & SHM_RND) != 0 ? call[1] / kPageBytes * kPageBytes : call[1];
  if (wanted == 0 && (flags & SHM_REMAP) != 0) return -EINVAL;
  const bool writes = (flags & SHM_RDONLY) == 0;
  const bool executes = (flags & SHM_EXEC) != 0;
  require_segment_access(call, *segment, R_OK | (writes ? W_OK : 0) | (executes ? X_OK : 0));
  const int access = PROT_READ | (writes ? PROT_WRITE : 0) | (executes ? PROT_EXEC : 0);
  const int place = wanted == 0 ? 0 : (flags & SHM_REMAP) != 0 ? MAP_FIXED : MAP_FIXED_NOREPLACE;
  Tracee& tracee = call.thread.tracee;
  const Address path = call.kernel.vdso.stage(segment->file.content);
  const int64_t file = tracee.execute(call.with(AT_FDCWD, path, O_RDWR).as(SYS_openat));
  if (file < 0) return file;
  const SystemCall mapping =
      call.with(wanted, segment->size, access, MAP_SHARED | place, file).as(SYS_mmap);
  const int64_t address = tracee.execute(mapping);
  call.process.was_refused_reservation |= judge_memory_call(tracee.id(), mapping, address);
  tracee.execute(call.with(file).as(SYS_close));
  if (address < 0) return address == -EEXIST ? -EINVAL : address;
  call.process.segments[address] = segment;
  return address;
}

Outcome sys_shmdt(const Call& call) {
  const auto attached = call.process.segments.extract(call[0]);
  if (!attached) return -EINVAL;
  return call.thread.tracee.execute(call.with(call[0], attached.mapped()->size).as(SYS_munmap));
}

Outcome sys_shmctl(const Call& call) {
  const int command = call.integer(1);
  if (command != IPC_STAT && command != IPC_RMID)
    return call.unsupported("command " + std::to_string(command), EINVAL);
  const std::shared_ptr<SharedSegment> segment = named_segment(call);
  if (command == IPC_RMID) {
    if (call.process.credentials.user.effective != segment->user &&
        !call.process.capabilities.has(CAP_SYS_ADMIN))
      return -EPERM;
    segment->is_removed = true;
    segment->key = IPC_PRIVATE;
    return 0;
  }
  require_segment_access(call, *segment, R_OK);
  shmid_ds status{};
  status.shm_perm.__key = segment->key;
  status.shm_perm.uid = status.shm_perm.cuid = segment->user;
  status.shm_perm.gid = status.shm_perm.cgid = segment->group;
  status.shm_perm.mode = segment->file.mode | (segment->is_removed ? SHM_DEST : 0);
  status.shm_segsz = segment->size;
  status.shm_cpid = segment->creator;
  status.shm_nattch = attachments_of(call.kernel, *segment);
  call.write(call[2], status);
  return 0;
}

}  // namespace

Family shared_memory_calls() {
  return {
      {"shmget", sys_shmget}, {"shmat", sys_shmat}, {"shmdt", sys_shmdt}, {"shmctl", sys_shmctl}};
}

}  // namespace seedbed::guest
