// Builds the Locations of the files that the supervisor makes up.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/guest/file_tree.h"

namespace seedbed::guest {

inline Location text_file(std::string text) {
  return {.mode = S_IFREG | 0444, .text = std::move(text)};
}
inline Location link_to(std::string target) {
  return {.mode = S_IFLNK | 0777, .target = std::move(target)};
}
inline Location directory_with(std::vector<std::string> names = {}) {
  return {.mode = S_IFDIR | 0555, .names = std::move(names)};
}

}  // namespace seedbed::guest
