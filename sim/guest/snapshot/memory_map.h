// The mappings of a process, as /proc/PID/smaps describes them.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/guest/trace/arch.h"

namespace seedbed::guest {

struct MemoryRegion {
  // `flag` is one of the VmFlags of proc_pid_smaps(5).
  bool has(std::string_view flag) const { return flags.find(flag) != std::string::npos; }

  Address begin = 0;
  size_t size = 0;
  std::string source;  // the offset, the device and the inode
  std::string path;
  std::string flags;
  size_t anonymous_bytes = 0;     // in memory or swapped out
  size_t proportional_bytes = 0;  // a page counts in part if other processes have it too
};

// Throws std::runtime_error if the file cannot be read.
std::vector<MemoryRegion> memory_map_of(pid_t process);

// The anonymous memory of `regions`. Over several processes, a common page counts once.
size_t anonymous_share_of(const std::vector<MemoryRegion>& regions);

}  // namespace seedbed::guest
