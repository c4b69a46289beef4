// mmap(2) of a file, and mincore(2). The kernel knows none of the program's descriptors, so the
// thread first opens the file on the host.
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"
#include "sim/os/supervisor/image.h"
#include "sim/os/supervisor/processor/queries.h"
#include "sim/os/supervisor/trace/host_memory.h"
#include "sim/os/supervisor/trace/placement.h"

namespace seedbed::guest {
namespace {

void close_mapped_file(const Call& call) {
  const int64_t descriptor = std::exchange(call.process.mapped_file, {}).host_descriptor;
  if (descriptor >= 0) call.thread.tracee.execute(call.with(descriptor).as(SYS_close));
}

int64_t open_in_program(const Call& call, const std::string& path, int access) {
  const int64_t descriptor = call.thread.tracee.execute(
      call.with(AT_FDCWD, call.kernel.vdso.stage(path), access | O_CLOEXEC).as(SYS_openat));
  if (descriptor < 0)
    call.refuse("a file that the host no longer opens", static_cast<int>(-descriptor));
  return descriptor;
}

Outcome sys_mmap(const Call& call) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(4));
  if (!call.description(call.integer(4))->can_read()) return -EACCES;
  if (file == nullptr || S_ISDIR(file->type())) return -ENODEV;
  const bool executes = (call[2] & PROT_EXEC) != 0;
  if (executes && call.files().is_noexec(file->location()->path)) return -EPERM;
  const ByteRange range{call[5], call[1]};
  if (!file->handle().is_cached(range)) return file->handle().load(call, range);
  const bool shares_writes = (call[3] & MAP_SHARED) != 0 && file->can_write();
  // A mapping without access is a reservation, which mprotect(2) may open for writing.
  const bool may_write = (call[2] & PROT_WRITE) != 0 || call[2] == PROT_NONE;
  const std::string path = file->handle().path_to_map(call, shares_writes && may_write);
  if (file->location()->inode != nullptr || !file->location()->source.empty())
    call.kernel.mapped_names[path] = file->location()->path;
  if (shares_writes && may_write) call.log_mapping(*file->location());
  MappedFile& mapped = call.process.mapped_file;
  if (shares_writes || mapped.description.lock() != file || mapped.host_path != path) {
    close_mapped_file(call);
    mapped = {file, path, open_in_program(call, path, shares_writes ? O_RDWR : O_RDONLY)};
  }
  const SystemCall real =
      call.with(call[0], call[1], call[2], call[3], mapped.host_descriptor, call[5]).raw;
  const int64_t address = needs_placement(real) ? execute_with_placement(call.thread.tracee, real)
                                                : call.thread.tracee.execute(real);
  call.process.was_refused_reservation |=
      judge_memory_call(call.process.host_id, call.raw, address);
  if (address == -EPERM && executes) require_executable_on_host(*file->location());
  if (address > 0 && executes) {
    const auto begin = static_cast<Address>(address);
    const bool may_change = (call[3] & MAP_SHARED) != 0 || may_write;
    trap_queries(call.thread.tracee, {begin, begin + call[1], call[5], path, may_change});
  }
  // A file that is open for writing cannot be executed.
  if (shares_writes) close_mapped_file(call);
  return address;
}

// Which pages are resident depends on the host, so all count. msync(2) without flags only checks
// that the range is aligned and mapped.
Outcome sys_mincore(const Call& call) {
  if (const int64_t error =
          call.thread.tracee.execute(call.with(call[0], call[1], 0).as(SYS_msync)))
    return error;
  const uint64_t pages = call[1] / kPageBytes + (call[1] % kPageBytes == 0 ? 0 : 1);
  const std::string resident(std::min<uint64_t>(pages, kPageBytes), 1);
  for (uint64_t done = 0; done < pages; done += resident.size())
    call.write_bytes(call[2] + done, std::string_view(resident).substr(0, pages - done));
  return 0;
}

}  // namespace

Family mapping_calls() { return {{"mmap", sys_mmap}, {"mincore", sys_mincore}}; }

}  // namespace seedbed::guest
