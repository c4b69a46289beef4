// Shortages of the host: what the real machine has refused this process, or its programs, during
// the current run. Such a run is inconclusive, whatever happens after the refusal.
//
//   if (pwrite(...) < 0) throw CallError{note_host_error(errno)};
//
// Noting a shortage is enough. Those who run programs stop at the next step, and the run's report
// withdraws its verdict (sim/run/roles/host_trouble.h).
#pragma once

#include <sys/resource.h>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <new>
#include <stdexcept>
#include <string>

namespace seedbed {

enum class Shortage : uint8_t {
  kNone,
  kSpace,  // also a quota
  kTemporaryFolder,
  kFileSize,
  kDescriptors,
  kProcesses,
  kMemory,
  kProcessorTime,
  kKilled,
  kNotPacked,  // the host is a bundle
};

// A clause with the cause and the remedy. It enters traces, so it has no path and no figure.
constexpr const char* describe_shortage(Shortage shortage) {
  switch (shortage) {
    case Shortage::kNone: break;
    case Shortage::kSpace:
      return "the host has no space or quota left for files (free some, or set TMPDIR to a larger "
             "folder)";
    case Shortage::kTemporaryFolder:
      return "no temporary folder can be created on the host (set TMPDIR)";
    case Shortage::kFileSize: return "a file reached the host's limit of size (raise ulimit -f)";
    case Shortage::kDescriptors:
      return "the host allows too few file descriptors (raise ulimit -n)";
    case Shortage::kProcesses:
      return "the host allows no more processes or threads (raise ulimit -u or the container's "
             "limit, or use fewer --workers)";
    case Shortage::kMemory:
      return "the host refused memory (raise ulimit -v and ulimit -d, or use fewer --workers)";
    case Shortage::kProcessorTime:
      return "a process reached the host's limit of processor time (raise ulimit -t)";
    case Shortage::kKilled:
      return "a process was killed from outside, as when the host runs out of memory (give the "
             "machine or container more, or use fewer --workers)";
    case Shortage::kNotPacked:
      return "a program read a file whose content is not in the bundle (pack it again with "
             "--include)";
  }
  return "";
}

inline bool host_has_limit(decltype(RLIMIT_AS) resource) {
  rlimit limit{};
  return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

// What the errno of a call on the host says. EAGAIN is taken as that of fork(2).
inline Shortage shortage_behind(int error) {
  switch (error) {
    case ENOSPC:
    case EDQUOT: return Shortage::kSpace;
    // Without a limit, the file is too large for any file system of that kind.
    case EFBIG: return host_has_limit(RLIMIT_FSIZE) ? Shortage::kFileSize : Shortage::kNone;
    case EMFILE:
    case ENFILE: return Shortage::kDescriptors;
    case EAGAIN: return Shortage::kProcesses;
    case ENOMEM: return Shortage::kMemory;
    default: return Shortage::kNone;
  }
}

namespace shortage_state {
inline volatile Shortage first = Shortage::kNone;  // a signal handler writes it
}  // namespace shortage_state

// The first shortage that was noted since the run began.
inline Shortage host_shortage() { return shortage_state::first; }
inline void forget_shortage() { shortage_state::first = Shortage::kNone; }

inline void note_shortage(Shortage shortage) {
  if (host_shortage() == Shortage::kNone) shortage_state::first = shortage;
}

// Notes the shortage behind the errno `error`, if there is one, and returns `error`.
inline int note_host_error(int error) {
  note_shortage(shortage_behind(error));
  return error;
}

// From now on, a write beyond this process's limit of file size is noted, and fails instead of
// ending the process. So is an allocation that fails under a limit; without one, only an absurd
// size fails. Call it outside of the guard.
inline void watch_for_shortages() {
  struct sigaction action {};
  action.sa_handler = [](int) { note_shortage(Shortage::kFileSize); };
  action.sa_flags = SA_ONSTACK | SA_RESTART;
  sigaction(SIGXFSZ, &action, nullptr);
  const bool is_limited = host_has_limit(RLIMIT_AS) || host_has_limit(RLIMIT_DATA);
  if (!is_limited || std::get_new_handler() != nullptr) return;
  std::set_new_handler([] {
    note_shortage(Shortage::kMemory);
    std::set_new_handler(nullptr);  // the allocation then fails as usual
  });
}

// A shortage keeps a command from making its runs. The command ends as inconclusive.
class HostExhausted : public std::runtime_error {
 public:
  HostExhausted(const std::string& what, Shortage shortage) : std::runtime_error(what) {
    note_shortage(shortage);
  }
};

}  // namespace seedbed
