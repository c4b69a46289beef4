#include "sim/guest/snapshot/memory_map.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <stdexcept>

namespace seedbed::guest {
namespace {

MemoryRegion region_in_heading(const std::string& line) {
  MemoryRegion region;
  std::istringstream fields(line);
  Address end = 0;
  char dash = 0;
  std::string permissions, offset, device, inode;
  fields >> std::hex >> region.begin >> dash >> end >> permissions >> offset >> device >> inode;
  std::getline(fields >> std::ws, region.path);
  region.size = end - region.begin;
  region.source = fmt::format("{} {} {}", offset, device, inode);
  return region;
}

}  // namespace

std::vector<MemoryRegion> memory_map_of(pid_t process) {
  std::vector<MemoryRegion> regions;
  std::ifstream lines(fmt::format("/proc/{}/smaps", process));
  for (std::string line; std::getline(lines, line);) {
    const std::string_view name = std::string_view(line).substr(0, line.find(' '));
    if (!name.ends_with(':')) {
      regions.push_back(region_in_heading(line));
    } else if (name == "VmFlags:") {
      regions.back().flags = line.substr(name.size());
    } else if (name == "Anonymous:" || name == "Swap:") {
      regions.back().anonymous_bytes += std::stoull(line.substr(name.size())) << 10;
    } else if (name == "Pss:") {
      regions.back().proportional_bytes = std::stoull(line.substr(name.size())) << 10;
    }
  }
  if (regions.empty()) throw std::runtime_error("/proc/PID/smaps cannot be read");
  return regions;
}

size_t anonymous_share_of(const std::vector<MemoryRegion>& regions) {
  size_t bytes = 0;
  for (const MemoryRegion& region : regions)
    bytes += std::min(region.anonymous_bytes, region.proportional_bytes);
  return bytes;
}

}  // namespace seedbed::guest
