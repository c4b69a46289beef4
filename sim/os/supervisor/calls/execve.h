// The execve(2) with which a command starts in a tree that has its own root.
#pragma once

#include <cstdint>
#include <string>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// `call` is the execve at which launch() has stopped. Executes the program `name` instead, which is
// looked up in the folders of `search_path` unless it has a slash. Returns 0 or a negative errno.
int64_t execute_first_program(const Call& call, const std::string& name,
                              const std::string& search_path);

}  // namespace seedbed::guest
