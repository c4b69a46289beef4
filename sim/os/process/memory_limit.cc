#include "sim/os/process/memory_limit.h"

#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "sim/os/process/child.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/usage_clock.h"

namespace seedbed {
namespace {

constexpr std::chrono::milliseconds kCheckPeriod{20};
constexpr std::chrono::milliseconds kExactCheckPeriod{500};

// A file of /proc with lines such as "VmRSS:  1788 kB".
class SizeTable {
 public:
  SizeTable(pid_t process, std::string_view file) {
    std::getline(std::ifstream(fmt::format("/proc/{}/{}", process, file)), text_, '\0');
  }

  std::optional<size_t> find(std::string_view name) const {
    const std::string label = fmt::format("\n{}:", name);
    const size_t at = text_.find(label);
    if (at == std::string::npos) return std::nullopt;
    return std::strtoull(text_.c_str() + at + label.size(), nullptr, 10) << 10;
  }
  size_t bytes(std::string_view name) const { return find(name).value_or(0); }

 private:
  std::string text_;
};

// True for a child of vfork(2) before its exec.
bool uses_memory_of_parent(pid_t process) {
  constexpr int kCompareAddressSpaces = 1;  // KCMP_VM
  return syscall(SYS_kcmp, process, parent_of(process), kCompareAddressSpaces, 0, 0) == 0;
}

size_t exact_bytes(const std::set<pid_t>& processes) {
  size_t shares = 0;
  size_t files = 0;
  for (const pid_t process : processes) {
    if (uses_memory_of_parent(process)) continue;
    const SizeTable rollup(process, "smaps_rollup");
    const SizeTable status(process, "status");
    // Old kernels do not show the proportional sizes.
    shares += rollup.find("Pss_Anon").value_or(status.bytes("RssAnon")) +
              rollup.find("Pss_Shmem").value_or(status.bytes("RssShmem"));
    files = std::max(files, status.bytes("RssFile"));
  }
  return shares + files;
}

[[noreturn]] void fail_as_too_large(size_t limit) {
  throw ChildFailure(fmt::format("took more than {} MiB of memory", limit >> 20), Cause::kMemory);
}

}  // namespace

bool MemoryLimit::is_due() {
  const std::chrono::nanoseconds now = coarse_real_time();
  if (now < next_check_) return false;
  next_check_ = now + kCheckPeriod;
  return true;
}

void MemoryLimit::check(const std::set<pid_t>& processes, size_t limit) {
  size_t resident = 0;
  for (const pid_t process : processes) {
    const SizeTable status(process, "status");
    resident += status.bytes("VmRSS");
    // A short peak counts whether or not a check falls into it. Shared memory is left to the exact
    // figure, because one process may map it several times.
    if (status.bytes("VmHWM") > limit + status.bytes("RssShmem")) fail_as_too_large(limit);
  }
  if (resident <= limit) return;
  if (resident <= harmless_resident_ && coarse_real_time() < next_exact_check_) return;
  size_t exact = exact_bytes(processes);
  // If a process ends during the walk, its share is counted again for the others.
  if (exact > limit) exact = exact_bytes(processes);
  if (exact > limit) fail_as_too_large(limit);
  harmless_resident_ = resident + (limit - exact);
  next_exact_check_ = coarse_real_time() + kExactCheckPeriod;
}

}  // namespace seedbed
