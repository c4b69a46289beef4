// The parts of /proc and /sys. A function returns nothing for a path that it does not know, and an
// absent Location for one that Linux would not have either. virtual_file() fills in the path.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest::proc {

inline Location text_file(std::string text) {
  return {.mode = S_IFREG | 0444, .text = std::move(text)};
}
inline Location link_to(std::string target) {
  return {.mode = S_IFLNK | 0777, .target = std::move(target)};
}
inline Location directory_with(std::vector<std::string> names) {
  return {.mode = S_IFDIR | 0555, .names = std::move(names)};
}

// A path in /proc/`id`. `name` is relative to that directory, and empty for the directory itself.
std::optional<Location> process_entry(const Call& call, int id, const std::string& name);
// The same for /proc/net, which each process also has.
std::optional<Location> network_entry(const Call& call, const std::string& name);
// Any other absolute path.
std::optional<Location> machine_entry(const Call& call, const std::string& path);

// A relative path that begins with a number: "12/fd/3" has 12 and "fd/3".
struct NumberedPath {
  int number = 0;
  std::string rest;
};
std::optional<NumberedPath> split_number(const std::string& path);

}  // namespace seedbed::guest::proc
