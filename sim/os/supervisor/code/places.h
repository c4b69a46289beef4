// Reads the ELF files of a program, for reports.
#pragma once

#include <sys/types.h>

#include <string>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

// Names the code at `address` of a live process: "wait_for_flag (node+0x11a9)". Without symbols
// it is "node+0x11a9", and for code that no file holds, "generated code".
std::string describe_place(pid_t process, Address address);

// True if `path` is an ELF file whose code may contain rdrand or rdseed.
bool may_use_random_instruction(const std::string& path);

}  // namespace seedbed::guest
