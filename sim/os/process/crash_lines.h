// Finds the panic, exception or fatal error in the output of a program that has failed.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace seedbed {

struct KeptEnds {
  size_t first = 0;
  size_t last = 0;
};

// Shortens `lines`, which have no indentation, to their `ends` and the lines that say why the
// program failed. A line "..." replaces each run of the others.
std::vector<std::string> crash_lines(const std::vector<std::string>& lines, KeptEnds ends);

}  // namespace seedbed
