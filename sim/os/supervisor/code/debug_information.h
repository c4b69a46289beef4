// Whether a debugger will find lines and variables in a program.
#pragma once

#include <string>

namespace seedbed::guest {

// True if the 64-bit ELF file at `path` has a section of DWARF information.
bool has_debug_information(const std::string& path);

}  // namespace seedbed::guest
