// The names of this process's own code and variables, from its symbols and debug information.
//
//   for (const SourceFrame& frame : source_frames_at(address)) print(frame.function, frame.line);
//
// Both functions read files and keep what they have read, so call them outside of a run.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace seedbed {

// What is unknown is empty, or zero.
struct SourceFrame {
  std::string function;  // without parameters and template arguments: "Server::act"
  std::string file;
  int line = 0;
  std::string object;  // the name of the executable or shared library, without its folder

  bool operator==(const SourceFrame&) const = default;
};

// The function that has the instruction at `address`, after those that were inlined there.
const std::vector<SourceFrame>& source_frames_at(const void* address);

// A global, static or thread-local variable of the executable.
struct OwnVariable {
  std::byte* begin = nullptr;
  size_t size = 0;
  const char* symbol = nullptr;
};

// Those that can change, in the order of their addresses. Empty if the executable is stripped, or
// has AddressSanitizer.
const std::vector<OwnVariable>& own_variables();

// "cache::table" for the symbol of `table` in the function `cache`, and for its guard variable.
std::string source_name_of_symbol(const char* symbol);
// "std::out_of_range" for what std::type_info::name() returns.
std::string source_name_of_type(const char* type);

}  // namespace seedbed
