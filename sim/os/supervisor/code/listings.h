// Lists all functions and lines of an ELF file. Ranges are offsets in the file, as sites are.
//
//   for (const FunctionRange& function : named_functions_of("./shop")) print(function.name);
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::guest {

struct FunctionRange {
  uint64_t begin = 0;
  uint64_t end = 0;
  std::string name;  // demangled; the parts into which a compiler splits a function share it
  std::string file;  // of its definition; empty if unknown
  int line = 0;
};

// From Go's table and the symbols, without aliases; sorted by `begin`.
std::vector<FunctionRange> named_functions_of(const std::string& path);

// `file` has its folder. The range is not empty, and `line` is positive.
using LineVisitor =
    std::function<void(uint64_t begin, uint64_t end, std::string_view file, int line)>;

// Visits the rows of Go's table and of DWARF. `visit` must call no other function of this folder.
void for_each_line(const std::string& path, const LineVisitor& visit);

}  // namespace seedbed::guest
