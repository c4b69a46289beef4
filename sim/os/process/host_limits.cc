#include "sim/os/process/host_limits.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>

#include "sim/os/process/child.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

constexpr rlim_t kSpareDescriptors = 8;
constexpr uint64_t kLeastFreeBytes = 1 << 20;

// `path` has lines such as "oom_kill 2".
std::optional<uint64_t> kills_counted_in(const std::string& path) {
  std::ifstream lines(path);
  std::string name;
  for (uint64_t count = 0; lines >> name >> count;) {
    if (name == "oom_kill") return count;
  }
  return std::nullopt;
}

// The file with the counter of a line of /proc/self/cgroup; empty for other controllers.
std::string counter_file_of_cgroup(const std::string& line) {
  const size_t first = line.find(':');
  const size_t second = line.find(':', first + 1);
  if (second == std::string::npos) return "";
  const std::string controllers = line.substr(first + 1, second - first - 1);
  const std::string group = line.substr(second + 1);
  if (controllers.empty()) return fmt::format("/sys/fs/cgroup{}/memory.events", group);
  if (controllers != "memory") return "";
  return fmt::format("/sys/fs/cgroup/memory{}/memory.oom_control", group);
}

}  // namespace

ChildFailure failure_after(Shortage shortage) {
  return ChildFailure(fmt::format("was cut short, because {}", describe_shortage(shortage)),
                      Cause::kHostExhausted);
}

void require_no_shortage() {
  if (host_shortage() != Shortage::kNone) throw failure_after(host_shortage());
}

void note_descriptor(int descriptor) {
  if (descriptor < 0) {
    note_host_error(errno);
    return;
  }
  const auto number = static_cast<rlim_t>(descriptor);
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const rlim_t wanted = std::min(limit.rlim_max, 2 * (number + kSpareDescriptors));
  if (wanted > limit.rlim_cur) {
    const rlimit raised{std::min(limit.rlim_max, 2 * wanted), limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  }
  if (number + kSpareDescriptors >= limit.rlim_cur) note_shortage(Shortage::kDescriptors);
}

uint64_t out_of_memory_kills() {
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (const auto count = kills_counted_in(counter_file_of_cgroup(line))) return *count;
  }
  return kills_counted_in("/proc/vmstat").value_or(0);
}

bool ends_at_hard_limit_of_time(pid_t child) {
  siginfo_t end{};
  while (waitid(P_PID, static_cast<id_t>(child), &end, WEXITED | WNOWAIT) < 0 && errno == EINTR) {
  }
  rlimit limit{};
  if (end.si_code != CLD_KILLED || end.si_status != SIGKILL || getrlimit(RLIMIT_CPU, &limit) != 0)
    return false;
  // The kernel enforces the limit by the clock CPUCLOCK_PROF, which counts ticks. On a busy machine
  // it differs much from the time that wait4() reports. The C library has no name for it.
  const auto ticks = static_cast<clockid_t>(~static_cast<uint32_t>(child) << 3);
  timespec used{};
  return clock_gettime(ticks, &used) == 0 && static_cast<rlim_t>(used.tv_sec) >= limit.rlim_max;
}

bool is_temporary_folder_full() {
  std::error_code error;
  struct statvfs system {};
  // A file system without a size, such as ramfs, reports no blocks.
  return statvfs(TemporaryRoot::path(error).c_str(), &system) == 0 && system.f_blocks > 0 &&
         system.f_bavail * system.f_frsize < kLeastFreeBytes;
}

}  // namespace seedbed
