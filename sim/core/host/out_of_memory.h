// Tells a process that has reached the host's limit of memory (ulimit -v or -d) from one that has
// crashed. At that limit any code may fail in any way, so its death says nothing about the test.
//
//   if (has_run_out_of_memory()) _exit(kOutOfMemoryStatus);   // in the handler of a fatal signal
//
// These functions are async-signal-safe. Call them outside of the guard.
#pragma once

#include <sys/mman.h>

#include <cstddef>

#include "sim/core/host/shortage.h"

namespace seedbed {

inline constexpr const char* kOutOfMemoryMessage =
    "out of memory: the command needs more than this machine, or its limit (ulimit -v), allows; "
    "nothing was decided";
// The exit status with which a child process tells its parent.
inline constexpr int kOutOfMemoryStatus = 112;

namespace shortage_state {
inline volatile bool was_refused_memory = false;  // unlike `first`, it outlasts the run
}  // namespace shortage_state

inline bool has_limit_of_memory() {
  return host_has_limit(RLIMIT_AS) || host_has_limit(RLIMIT_DATA);
}

// True if the host has a limit, and it leaves this process less than `bytes`.
inline bool is_near_limit_of_memory(size_t bytes) {
  if (!has_limit_of_memory()) return false;
  void* const probe = mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                           MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (probe == MAP_FAILED) return true;
  munmap(probe, bytes);
  return false;
}

// Call it when malloc() has failed. Without a limit only an absurd size fails, which is a bug.
inline void note_failed_allocation() {
  if (!has_limit_of_memory()) return;
  shortage_state::was_refused_memory = true;
  note_shortage(Shortage::kMemory);
}

// The failures of C libraries and of a growing stack are not noted, but they leave no room.
inline bool has_run_out_of_memory() {
  constexpr size_t kMinRoomBytes = size_t{4} << 20;
  return shortage_state::was_refused_memory || is_near_limit_of_memory(kMinRoomBytes);
}

}  // namespace seedbed
