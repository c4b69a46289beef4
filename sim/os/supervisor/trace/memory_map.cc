#include "sim/os/supervisor/trace/memory_map.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <stdexcept>

#include "sim/os/supervisor/trace/host_file.h"

namespace seedbed::guest {
namespace {

// Removes the first field of `line`, with the spaces after it.
std::string_view take_map_field(std::string_view& line) {
  const std::string_view field = line.substr(0, line.find(' '));
  line.remove_prefix(std::min(line.find_first_not_of(' ', field.size()), line.size()));
  return field;
}

uint64_t leading_number(std::string_view text, int base) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

}  // namespace

std::vector<MemoryRegion> parse_memory_map(std::istream& lines) {
  std::vector<MemoryRegion> regions;
  for (std::string line; std::getline(lines, line);) {
    std::string_view rest = line;
    const std::string_view first = take_map_field(rest);
    if (!first.ends_with(':')) {  // "begin-end permissions offset device inode   name"
      MemoryRegion& region = regions.emplace_back();
      region.begin = leading_number(first, 16);
      region.end = leading_number(first.substr(first.find('-') + 1), 16);
      region.permissions = take_map_field(rest);
      region.offset = leading_number(take_map_field(rest), 16);
      region.device = take_map_field(rest);
      region.inode = leading_number(take_map_field(rest), 10);
      region.name = rest;
    } else if (regions.empty()) {
      break;
    } else if (first == "VmFlags:") {
      regions.back().flags = rest;
    } else if (first == "Anonymous:" || first == "Swap:") {
      regions.back().anonymous_bytes += leading_number(rest, 10) << 10;
    } else if (first == "Pss:") {
      regions.back().proportional_bytes = leading_number(rest, 10) << 10;
    }
  }
  return regions;
}

std::vector<MemoryRegion> memory_map_of(pid_t thread) {
  std::ifstream lines = read_from_host(fmt::format("/proc/{}/maps", thread));
  return parse_memory_map(lines);
}

std::vector<MemoryRegion> detailed_memory_map_of(pid_t thread) {
  std::ifstream lines = read_from_host(fmt::format("/proc/{}/smaps", thread));
  std::vector<MemoryRegion> regions = parse_memory_map(lines);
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
