// The mappings of a process on the host, as /proc/PID/maps and smaps describe them: see proc(5).
//
//   for (const MemoryRegion& region : memory_map_of(id)) ...
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

struct MemoryRegion {
  size_t size() const { return end - begin; }
  // `permission` is one of the letters r, w, x and s (shared).
  bool allows(char permission) const { return permissions.find(permission) != std::string::npos; }
  // Shared anonymous memory and memfds count as deleted files.
  bool is_deleted() const { return name.ends_with(" (deleted)"); }
  // `flag` is one of the VmFlags.
  bool has(std::string_view flag) const { return flags.find(flag) != std::string::npos; }

  Address begin = 0;
  Address end = 0;
  std::string permissions;  // such as "r-xp"
  uint64_t offset = 0;      // of `begin` in the file
  std::string device;
  uint64_t inode = 0;
  // As Linux shows it: a path, which may have spaces and " (deleted)"; a label such as "[heap]"; or
  // nothing. A newline stays "\012", since a path may also hold those four characters.
  std::string name;

  // Only smaps has these.
  std::string flags;
  size_t anonymous_bytes = 0;     // in memory or swapped out
  size_t proportional_bytes = 0;  // a page counts in part if other processes have it too
};

// Reads the text of either file.
std::vector<MemoryRegion> parse_memory_map(std::istream& lines);

// In the order of their addresses; empty if the process is gone. `thread` is any of its threads.
std::vector<MemoryRegion> memory_map_of(pid_t thread);
// From smaps, which takes much longer. Throws std::runtime_error if that file cannot be read.
std::vector<MemoryRegion> detailed_memory_map_of(pid_t thread);

// The anonymous memory of a detailed map. Over several processes, a common page counts once.
size_t anonymous_share_of(const std::vector<MemoryRegion>& regions);

}  // namespace seedbed::guest
