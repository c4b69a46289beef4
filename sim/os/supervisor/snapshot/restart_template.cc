#include "sim/os/supervisor/snapshot/restart_template.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstddef>
#include <stdexcept>
#include <string_view>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/supervisor/files/record_file.h"
#include "sim/os/supervisor/image.h"

namespace seedbed::guest {
namespace {

constexpr int kMaxFreezes = 16;

// These change only what a FrozenProcess keeps. Their paths come to before_lookup().
constexpr std::string_view kSelfContainedCalls =
    " access chdir clock_getres clock_gettime clock_nanosleep close dup dup2 dup3 execve exit "
    "faccessat faccessat2 fstat fstatfs futex getcpu getcwd getegid geteuid getgid getgroups "
    "getpgrp getpid getppid getpriority getrandom getrlimit getrusage getsockname getsockopt "
    "gettid "
    "gettimeofday getuid ioctl lseek lstat mmap nanosleep newfstatat prctl prlimit64 readlink "
    "readlinkat rt_sigaction sched_getaffinity sched_yield set_tid_address setrlimit setsockopt "
    "stat statfs statx sysinfo time times umask uname ";
// A process cannot be frozen while it has such a descriptor. Libraries open some only to see
// whether they can.
constexpr std::string_view kCallsThatPreventFreezing =
    " epoll_create epoll_create1 eventfd2 pipe pipe2 socket socketpair ";

bool is_among(const Call& call, std::string_view names) {
  return names.find(fmt::format(" {} ", arch::call_name(call.raw.number))) !=
         std::string_view::npos;
}

bool opens_without_change(const Call& call, size_t path_argument) {
  if ((call.integer(path_argument + 1) & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY) return true;
  const std::string path = call.read_string(call[path_argument]);
  return path == kRecordFile || path == "/dev/null" || is_within(path, "/proc/self");
}

// True if the call neither affects nor observes the simulated world, apart from its paths and the
// node's log. Throws CallError.
bool is_self_contained(const Call& call) {
  if (is_among(call, " open openat "))
    return opens_without_change(call, is_among(call, " open ") ? 0 : 1);
  if (is_among(call, " read readv pread64 "))
    return call.description(call.integer(0))->location() != nullptr;
  if (is_among(call, " write writev ")) {
    Description& target = *call.description(call.integer(0));
    return target.location() == nullptr ? target.as_pipe() != nullptr
                                        : target.location()->path != kRecordFile;
  }
  if (is_among(call, " clone ")) return (call[0] & CLONE_THREAD) != 0;
  if (is_among(call, " fcntl "))
    return call.integer(1) <= F_SETFL || call.integer(1) == F_DUPFD_CLOEXEC;
  if (is_among(call, " bind ")) return call.read<sa_family_t>(call[1]) != AF_UNIX;
  // The C library looks for the socket of nscd.
  if (is_among(call, " connect ")) {
    return call.read<sa_family_t>(call[1]) == AF_UNIX &&
           call.read<char>(call[1] + offsetof(sockaddr_un, sun_path)) == '/';
  }
  return is_among(call, kSelfContainedCalls);
}

}  // namespace

RestartTemplate::~RestartTemplate() {
  const ChildDoor door;
  frozen_.reset();
  keeper_.reset();
}

int RestartTemplate::vdso_descriptor() {
  if (!keeper_) keeper_.emplace(GuestOptions());
  return keeper_->vdso.descriptor();
}

bool RestartTemplate::is_outdated(const FileTree& files) const {
  return std::ranges::any_of(looked_up_,
                             [&](auto& path) { return files.may_differ_from_host(path); }) ||
         std::ranges::any_of(listed_, [&](auto& path) { return files.has_own_names_in(path); });
}

void RestartTemplate::start(Kernel& kernel, const ChildCommand& line,
                            const std::shared_ptr<Command>& command) {
  if (!frozen_ || line.line != line_ || !frozen_->fits(kernel) ||
      is_outdated(*kernel.options.files)) {
    frozen_.reset();
    line_ = line.line;
    kernel.observer = this;
    watched_ = command;
    freezes_ = 0;
    looked_up_.clear();
    listed_.clear();
    return start_command(kernel, line, command);
  }
  CHECK(keeper_.has_value());
  command->template_end = end_;
  try {
    frozen_->thaw(kernel, command);
  } catch (const std::runtime_error& error) {
    throw ChildStarved(fmt::format("could not restart from its template ({})", error.what()));
  } catch (const CallError&) {
    throw ChildStarved("could not restart from its template (an open file is gone)");
  }
}

void RestartTemplate::before_call(const Call& call) {
  if (!is_watched(call)) return;
  try {
    if (is_among(call, kCallsThatPreventFreezing) && freezes_ < kMaxFreezes) {
      freeze(call);
    } else if (is_among(call, " getdents64 ")) {
      const Location* const folder = call.description(call.integer(0))->location();
      if (folder == nullptr || call.files().has_own_names_in(folder->path)) return end_watch(call);
      listed_.insert(folder->path);
    } else if (!is_self_contained(call)) {
      end_watch(call);
    }
  } catch (const CallError&) {
    end_watch(call);
  }
}

void RestartTemplate::before_lookup(const Call& call, const std::string& path) {
  if (!is_watched(call)) return;
  if (call.files().may_differ_from_host(path)) return end_watch(call, path);
  looked_up_.insert(path);
}

void RestartTemplate::end_watch(const Call& call, const std::string& path) {
  watched_.reset();
  freeze(call, path);
}

// If the process cannot be frozen now, the earlier copy stays.
void RestartTemplate::freeze(const Call& call, const std::string& path) {
  CHECK(keeper_.has_value() && call.kernel.observer == this);
  CHECK(freezes_ <= kMaxFreezes);
  try {
    if (!can_freeze(call.kernel, call.process)) return;
    frozen_.emplace(call.kernel, call.process, *keeper_);
  } catch (const std::runtime_error& error) {
    throw ChildStarved(fmt::format("could not be copied for its template ({})", error.what()));
  }
  ++freezes_;
  end_ = fmt::format("{}{}{}", arch::call_name(call.raw.number), path.empty() ? "" : " of ", path);
}

}  // namespace seedbed::guest
