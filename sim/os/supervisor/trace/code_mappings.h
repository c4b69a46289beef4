// The executable mappings of a live process.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

struct CodeMapping {
  Address begin = 0;
  Address end = 0;
  uint64_t offset = 0;      // of `begin` in the file
  std::string path;         // on the host; empty if no file with a name holds the code
  bool may_change = false;  // it is writable or shared

  bool contains(Address address) const { return begin <= address && address < end; }
};

// In the order of their addresses. `thread` is any thread of the process.
std::vector<CodeMapping> code_mappings_of(pid_t thread);

}  // namespace seedbed::guest
