#include "sim/os/supervisor/snapshot/saved_programs.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "sim/core/check.h"
#include "sim/os/supervisor/stalls/instruments.h"

namespace seedbed::guest {
namespace {

constexpr size_t kSharedChunkBytes = 16 * kPageBytes;

// The supervisor holds these files (provide_memory()), and their seals cannot be taken back.
bool holds_memfd_of_program() {
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    std::error_code ignored;
    if (read_symlink(entry.path(), ignored).native().starts_with("/memfd:file ")) return true;
  }
  return false;
}

}  // namespace

SavedPrograms::SavedPrograms(SavedFiles& files, size_t max_bytes, size_t bytes_above)
    : files_(files), max_bytes_(max_bytes), bytes_(bytes_above) {
  if (holds_memfd_of_program()) throw std::runtime_error("a program has a memfd");
  for (Kernel* kernel : own_kernels()) {
    clocks_.emplace_back(kernel, kernel->vdso.clock());
    for (const auto& process : kernel->processes) {
      if (process->status) continue;
      // Otherwise each branch would read the same tables and symbols for its stall.
      if (kernel->instruments != nullptr && (kernel->instruments->stalls().plan().is_aimed ||
                                             kernel->port->function_port() != nullptr))
        kernel->instruments->fill_caches(*kernel->threads_of(*process).front());
      processes_.emplace_back(*kernel, *process);
    }
  }
  charge(anonymous_share_of(detailed_memory_map_of(getpid())) + files.bytes_on_host());
  for (SavedProcess& process : processes_) save_memory(process);
  files.save();
}

void SavedPrograms::charge(size_t bytes) {
  bytes_ += bytes;
  if (bytes_ > max_bytes_)
    throw std::runtime_error(fmt::format("a snapshot needs more than {} MiB", max_bytes_ >> 20));
}

void SavedPrograms::save_memory(SavedProcess& process) {
  const pid_t id = process.original().id();
  // Linux lets nobody write to the file of a process that exists.
  if (is_within(std::filesystem::read_symlink(fmt::format("/proc/{}/exe", id)), files_.folder()))
    throw std::runtime_error("a program runs from a file that its node has written");
  const std::vector<MemoryRegion> regions = detailed_memory_map_of(id);
  charge(anonymous_share_of(regions));
  if (const size_t copied = bytes_copied_from_files(regions); copied > 0)
    copied_from_files_[id] = copied;
  process.copy_in_forks(regions);
  for (const MemoryRegion& region : regions) {
    if (region.has("sh") && region.is_deleted() && region.begin != kVdsoAddress)
      save_shared(process, region);
  }
}

void SavedPrograms::save_shared(SavedProcess& process, const MemoryRegion& region) {
  CHECK(region.has("sh") && region.begin != kVdsoAddress);
  const std::tuple key(region.device, region.inode, region.offset, region.size());
  if (shared_.contains(key)) return;
  if (!region.has("rd") || !region.has("wr"))
    throw std::runtime_error("a program has protected its shared memory");
  const std::optional<std::vector<bool>> used = process.used_pages_of(region);
  if (!used) charge(region.size());  // reading allocates every page
  SharedMemory& memory = shared_[key] = {&process, region.begin, region.size()};
  const std::string zeros(kSharedChunkBytes, '\0');
  for (size_t offset = 0; offset < region.size(); offset += kSharedChunkBytes) {
    const size_t size = std::min(kSharedChunkBytes, region.size() - offset);
    if (used) {
      const auto first = used->begin() + static_cast<ptrdiff_t>(offset / kPageBytes);
      const auto last = first + static_cast<ptrdiff_t>(size / kPageBytes);
      if (std::find(first, last, true) == last) continue;
      charge(size);
    }
    std::string bytes = process.original().read_available(region.begin + offset, size);
    if (!zeros.starts_with(bytes)) memory.chunks[region.begin + offset] = std::move(bytes);
  }
}

// Only the gaps between the chunks are freed, because it is cheaper to overwrite a page than to
// allocate it again.
void SavedPrograms::SharedMemory::restore() const {
  Address restored = begin;
  const auto free_until = [&](Address end) {
    if (restored < end) process->execute({SYS_madvise, {restored, end - restored, MADV_REMOVE}});
  };
  for (const auto& [address, bytes] : chunks) {
    free_until(address);
    process->original().write(address, bytes);
    restored = address + bytes.size();
  }
  free_until(begin + size);
}

// The pages that a process has changed in private mappings of the node's files. Linux drops them
// when a branch truncates such a file.
size_t SavedPrograms::bytes_copied_from_files(const std::vector<MemoryRegion>& regions) const {
  size_t bytes = 0;
  for (const MemoryRegion& region : regions) {
    if (!region.has("sh") && is_within(region.name, files_.folder()))
      bytes += region.anonymous_bytes;
  }
  return bytes;
}

void SavedPrograms::prepare_branch() {
  CHECK(bytes_ <= max_bytes_);
  for (const auto& [id, bytes] : copied_from_files_) {
    if (bytes_copied_from_files(detailed_memory_map_of(id)) != bytes)
      throw std::runtime_error("a program has truncated a file that it had mapped privately");
  }
  files_.restore();
  for (const auto& [key, memory] : shared_) memory.restore();
  for (const auto& [kernel, clock] : clocks_) kernel->vdso.clock() = clock;
  for (SavedProcess& process : processes_) process.fork_copy();
}

void SavedPrograms::enter_branch() {
  for (const auto& [kernel, clock] : clocks_) {
    CHECK(kernel->supervisor != getpid());  // this is a fork of the process that has saved them
    kernel->supervisor = getpid();
  }
  for (SavedProcess& process : processes_) process.adopt_copy();
}

}  // namespace seedbed::guest
