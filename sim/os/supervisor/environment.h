// Where a supervised program starts, and with which environment variables.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/os/process/command.h"

namespace seedbed::guest {

// The absolute path of the command's directory, without symbolic links. Throws std::system_error.
std::string start_directory(const ChildCommand& command);

// Seedbed's own environment, in order, without the variables that describe the terminal or the
// session. A variable pads it to a length that `random_bits` chooses, so that the address of the
// stack depends on the seed, and not on the other variables. `base`, unless it is null, stands for
// Seedbed's environment. `processors` is for default_variables().
std::vector<std::string> program_environment(const std::string& directory, uint64_t random_bits,
                                             const std::vector<std::string>& changes = {},
                                             int processors = 1,
                                             const std::vector<std::string>* base = nullptr);

}  // namespace seedbed::guest
