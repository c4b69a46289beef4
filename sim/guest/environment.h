// Where a supervised program starts, and with which environment variables.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/child/command.h"

namespace seedbed::guest {

// The absolute path of the command's directory, without symbolic links. Throws std::system_error.
std::string start_directory(const ChildCommand& command);

// Searches PATH for `name`, unless it has a slash. Returns `name` if there is no such program.
// `changes` are those of ChildCommand::environment.
std::string find_executable(const std::string& name, const std::string& directory,
                            const std::vector<std::string>& changes = {});

// Seedbed's own environment, in order, without the variables that describe the terminal or the
// session. A variable pads it to a length that `random_bits` chooses, so that the address of the
// stack depends on the seed, and not on the other variables.
std::vector<std::string> program_environment(const std::string& directory, uint64_t random_bits,
                                             const std::vector<std::string>& changes = {});

}  // namespace seedbed::guest
