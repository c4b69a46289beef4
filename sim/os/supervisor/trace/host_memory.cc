#include "sim/os/supervisor/trace/host_memory.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/wait.h>

#include <cerrno>
#include <fstream>
#include <optional>

#include "sim/os/process/host_limits.h"
#include "sim/os/supervisor/trace/memory_map.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

// A program is told that its machine has 1.5 GiB, so it cannot count on more.
constexpr uint64_t kMaxOrdinaryRequest = uint64_t{1536} << 20;
// Half of the address space.
constexpr uint64_t kImpossibleRequest = uint64_t{1} << 46;
constexpr uint64_t kStackGrowthBytes = 1 << 20;

struct MemoryRequest {
  uint64_t bytes = 0;
  bool is_reservation = false;  // without access
  bool is_committed = false;    // the kernel compares it with the machine's memory
};

bool overcommits_strictly() {
  constexpr int kNeverOvercommit = 2;
  static const bool is_strict = [] {
    int mode = 0;
    std::ifstream("/proc/sys/vm/overcommit_memory") >> mode;
    return mode == kNeverOvercommit;
  }();
  return is_strict;
}

// Nothing unless the call has failed to get more memory.
std::optional<MemoryRequest> refused_request(const SystemCall& call, int64_t result) {
  const auto& arguments = call.arguments;
  if (call.number == SYS_brk) {  // it returns the old end
    const auto end = static_cast<uint64_t>(result);
    if (arguments[0] <= end) return std::nullopt;
    return MemoryRequest{.bytes = arguments[0] - end, .is_committed = true};
  }
  if (result != -ENOMEM) return std::nullopt;
  const bool is_writable = (arguments[2] & PROT_WRITE) != 0;
  if (call.number == SYS_mmap) {
    const bool is_backed = (arguments[3] & (MAP_ANONYMOUS | MAP_NORESERVE)) == MAP_ANONYMOUS;
    return MemoryRequest{.bytes = arguments[1],
                         .is_reservation = arguments[2] == PROT_NONE,
                         .is_committed = is_writable && is_backed};
  }
  if (call.number == SYS_mprotect && is_writable) return MemoryRequest{.bytes = arguments[1]};
  if (call.number == SYS_mremap && arguments[2] > arguments[1])
    return MemoryRequest{.bytes = arguments[2] - arguments[1]};
  return std::nullopt;
}

bool fails_without_a_limit(const MemoryRequest& request) {
  struct sysinfo machine {};
  return request.bytes >= kImpossibleRequest ||
         (request.is_committed && request.bytes > kMaxOrdinaryRequest && sysinfo(&machine) == 0 &&
          request.bytes > (machine.totalram + machine.totalswap) * machine.mem_unit);
}

// True if `process` would exceed the limits that it has inherited with `bytes` more.
bool would_exceed_limit(pid_t process, uint64_t bytes) {
  uint64_t mapped = 0;
  uint64_t data = 0;
  uint64_t skipped = 0;
  std::ifstream(fmt::format("/proc/{}/statm", process)) >> mapped >> skipped >> skipped >>
      skipped >> skipped >> data;
  const auto exceeds = [&](decltype(RLIMIT_AS) resource, uint64_t pages) {
    rlimit limit{};
    return getrlimit(resource, &limit) == 0 && (pages + 1) * kPageBytes + bytes > limit.rlim_cur;
  };
  return exceeds(RLIMIT_AS, mapped) || exceeds(RLIMIT_DATA, data);
}

// Faults and other processes end a process with other signals.
bool has_failed_by_itself(int status) {
  if (WIFEXITED(status)) return WEXITSTATUS(status) != 0;
  const int number = WTERMSIG(status);
  return number == SIGABRT || number == SIGSEGV || number == SIGBUS || number == SIGILL ||
         number == SIGTRAP;
}

}  // namespace

bool host_limits_memory() {
  static const bool is_limited =
      host_has_limit(RLIMIT_AS) || host_has_limit(RLIMIT_DATA) || overcommits_strictly();
  return is_limited;
}

bool judge_memory_call(pid_t process, const SystemCall& call, int64_t result) {
  const std::optional<MemoryRequest> request = refused_request(call, result);
  if (!request || !host_limits_memory() || fails_without_a_limit(*request)) return false;
  // The other calls also fail if their range is taken, or is not mapped.
  const bool may_lack_commit = overcommits_strictly() && call.number == SYS_mmap;
  if (!may_lack_commit && !would_exceed_limit(process, request->bytes)) return false;
  if (request->is_reservation || request->bytes > kMaxOrdinaryRequest) return true;
  note_shortage(Shortage::kMemory);
  return false;
}

void judge_end_of_process(pid_t process, int status, bool was_refused) {
  if (!has_failed_by_itself(status) || !host_limits_memory()) return;
  if (was_refused || would_exceed_limit(process, kStackGrowthBytes))
    note_shortage(Shortage::kMemory);
}

void judge_fault(pid_t process, const siginfo_t& fault) {
  if (fault.si_signo != SIGBUS || fault.si_code != BUS_ADRERR) return;
  const auto address = reinterpret_cast<Address>(fault.si_addr);
  for (const MemoryRegion& region : memory_map_of(process)) {
    if (address < region.begin || address >= region.end) continue;
    // An access beyond the end of the file is the program's mistake.
    const auto offset = static_cast<off_t>(region.offset + (address - region.begin));
    struct stat file {};
    if (stat(region.name.c_str(), &file) == 0 ? offset < file.st_size : is_temporary_folder_full())
      note_shortage(Shortage::kSpace);
  }
}

}  // namespace seedbed::guest
