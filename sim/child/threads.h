// What Linux tells of a process and all its descendants, through /proc.
//
// If every thread sleeps in two looks, and none has run in between, there was an instant at which
// all of them slept. Unless input or a timer comes, that is how they stay.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <string>

namespace seedbed {

struct Threads {
  bool all_asleep = true;
  // One will wake up by itself in a moment (nanosleep). Go's runtime hands out waiting work so.
  bool one_naps = false;
  std::string run_times;  // the same text as long as none of them runs

  bool operator==(const Threads&) const = default;
};

// Stops at the first thread that is awake.
Threads look_at_threads(pid_t process);

size_t resident_bytes(pid_t process);

}  // namespace seedbed
