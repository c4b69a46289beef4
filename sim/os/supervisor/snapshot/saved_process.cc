#include "sim/os/supervisor/snapshot/saved_process.h"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "sim/core/check.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/supervisor/trace/launch.h"

namespace seedbed::guest {
namespace {

// Blocks. Only the first holder is the parent of the copy, so the others must poll.
void wait_until_copy_stops(pid_t copy) {
  while (waitpid(copy, nullptr, WUNTRACED | __WALL) < 0) {
    if (errno == EINTR) continue;
    const char state = state_of_thread(copy);
    if (state == 'T' || state == 'Z' || state == 'X') return;
    usleep(1);
  }
}

}  // namespace

SavedProcess::SavedProcess(Kernel& kernel, Process& process)
    : kernel_(kernel), process_(process), threads_(kernel, process) {
  kernel.time_of_ended += processor_time_of(process.host_id);  // a copy starts from zero
}

void SavedProcess::copy_in_forks(const std::vector<MemoryRegion>& regions) {
  const auto lift = [&](std::string_view flag, uint64_t advice, uint64_t opposite) {
    const auto is_marked = [&](const MemoryRegion& region) { return region.has(flag); };
    for (auto region = regions.begin();
         (region = std::find_if(region, regions.end(), is_marked)) != regions.end();) {
      const Address begin = region->begin;
      Address end = begin;
      for (; region != regions.end() && region->begin == end && is_marked(*region); ++region)
        end = region->end;
      execute({SYS_madvise, {begin, end - begin, opposite}});
      marks_.push_back({SYS_madvise, {begin, end - begin, advice}});
    }
  };
  lift("dc", MADV_DONTFORK, MADV_DOFORK);
  lift("wf", MADV_WIPEONFORK, MADV_KEEPONFORK);
}

// A page of anonymous memory is resident, swapped out, or has never been used. A file's page may
// also be on its disk alone.
std::optional<std::vector<bool>> SavedProcess::used_pages_of(const MemoryRegion& region) {
  constexpr size_t kPagesPerCall = 2048;  // the scratch space has a byte for each
  if (region.name != "/dev/zero (deleted)") return std::nullopt;
  const Address scratch = kernel_.vdso.stage("");
  std::vector<bool> used;
  for (Address begin = region.begin; begin < region.end; begin += kPagesPerCall * kPageBytes) {
    std::string flags(std::min(kPagesPerCall, (region.end - begin) / kPageBytes), '\0');
    const SystemCall call{SYS_mincore, {begin, flags.size() * kPageBytes, scratch}};
    if (threads_.inject(threads_.original(), call) != 0) return std::nullopt;
    original().read(scratch, flags.data(), flags.size());
    for (const char flag : flags) used.push_back((flag & 1) != 0);
  }
  // Nothing touches the memory meanwhile, so a page that was swapped out still is.
  const std::vector<MemoryRegion> regions = detailed_memory_map_of(original().id());
  const auto now = std::ranges::find(regions, region.begin, &MemoryRegion::begin);
  if (now == regions.end() || now->anonymous_bytes > 0) return std::nullopt;
  return used;
}

void SavedProcess::fork_copy() {
  CHECK(kernel_.supervisor == getpid());
  Tracee copy = threads_.fork_of(threads_.original());
  copy_ = copy.id();
  for (const SystemCall& mark : marks_) threads_.require(copy, mark);
  // Yama lets a process trace its sibling only with this. Without Yama the call fails.
  threads_.inject(copy, {SYS_prctl, {PR_SET_PTRACER, static_cast<uint64_t>(getpid())}});
  copy.set_signal_mask(0);  // the SIGCONT of adopt_copy() must not stay pending
  copy.detach_stopped(copy_);
  wait_until_copy_stops(copy_);
}

void SavedProcess::adopt_copy() {
  CHECK(copy_ != 0 && kernel_.supervisor == getpid());
  if (!seize(copy_)) fail_as_refused("to trace the copy of a program", errno);
  Tracee leader(copy_);
  leader.wait_for_stop();
  kill(copy_, SIGCONT);  // the next injected call discards the signal
  const std::vector<Tracee> copies = threads_.recreate_in(leader, kernel_.vdso);
  CHECK(copies.size() == kernel_.threads_of(process_).size());
  auto copy = copies.begin();
  for (Thread* thread : kernel_.threads_of(process_)) {
    thread->tracee = *copy++;
    const std::vector<Address>& spin_sites = thread->spin_watch.addresses;
    if (!spin_sites.empty() && !arch::set_debug_registers(thread->tracee.id(), spin_sites))
      fail_as_refused("debug registers", errno);
  }
  process_.host_id = copy_;
}

}  // namespace seedbed::guest
