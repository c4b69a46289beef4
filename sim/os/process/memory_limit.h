// MemoryLimit: enforces ChildLimits::memory_bytes on the processes of one program.
//
// Memory that several of them share counts once: shared segments, and pages from before a fork. Of
// mapped files, such as libraries, those of the process with the most count. So the figure does not
// depend on other programs that map the same files.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <set>

namespace seedbed {

class MemoryLimit {
 public:
  // True at most once in 20 ms of real time. Makes no system call.
  bool is_due();
  // Throws ChildFailure if `processes` hold more than `limit` bytes, or if one of them ever did.
  void check(const std::set<pid_t>& processes, size_t limit);

 private:
  std::chrono::nanoseconds next_check_{};
  // The exact figure costs a walk of the page tables. It is not taken again before
  // `next_exact_check_`, unless the sum of the resident sizes exceeds `harmless_resident_`.
  std::chrono::nanoseconds next_exact_check_{};
  size_t harmless_resident_ = 0;
};

}  // namespace seedbed
