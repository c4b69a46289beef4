#include "sim/os/process/pending_timers.h"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>

namespace seedbed {
namespace {

// `call` is the file "syscall" of a thread: the number of its call, and then the arguments.
bool waits_with_timeout(const std::filesystem::path& call) {
  std::ifstream file(call);
  long number = 0;
  std::array<uint64_t, 6> arguments{};
  file >> number >> std::hex;
  for (uint64_t& argument : arguments) file >> argument;
  if (!file) return true;
  switch (number) {
    case SYS_read:
    case SYS_readv:
    case SYS_wait4:
    case SYS_waitid:
    case SYS_rt_sigsuspend: return false;
    case SYS_futex: return arguments[3] != 0;
    case SYS_ppoll: return arguments[2] != 0;
#ifdef SYS_poll  // newer processors lack the older calls
    case SYS_pause: return false;
    case SYS_poll: return static_cast<int>(arguments[2]) >= 0;
    case SYS_epoll_wait: return static_cast<int>(arguments[3]) >= 0;
    case SYS_select:
#endif
    case SYS_pselect6: return arguments[4] != 0;
    case SYS_epoll_pwait: return static_cast<int>(arguments[3]) >= 0;
    default: return true;
  }
}

bool catches_alarm(const std::filesystem::path& process) {
  std::ifstream status(process / "status");
  for (std::string word; status >> word;) {
    uint64_t caught = 0;
    if (word == "SigCgt:" && status >> std::hex >> caught)
      return (caught >> (SIGALRM - 1) & 1) != 0;
  }
  return false;
}

bool process_has_timer(const std::filesystem::path& process) {
  namespace fs = std::filesystem;
  std::error_code error;
  // A process that has ended, but is not yet reaped, has no executable.
  if (fs::read_symlink(process / "exe", error).empty())
    return error == std::errc::permission_denied;
  for (fs::directory_iterator thread(process / "task", error); !error && thread != end(thread);
       thread.increment(error)) {
    if (waits_with_timeout(thread->path() / "syscall")) return true;
  }
  for (fs::directory_iterator file(process / "fd", error); !error && file != end(file);
       file.increment(error)) {
    std::error_code ignored;
    if (fs::read_symlink(file->path(), ignored) == "anon_inode:[timerfd]") return true;
  }
  return error || catches_alarm(process) || std::ifstream(process / "timers").peek() != EOF;
}

}  // namespace

bool has_pending_timer(const std::set<pid_t>& processes) {
  for (const pid_t process : processes) {
    if (process_has_timer(fmt::format("/proc/{}", process))) return true;
  }
  return false;
}

}  // namespace seedbed
