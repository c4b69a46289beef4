// Adding, removing and moving the names of files.
#pragma once

#include <functional>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// Creates a file of any type, if the caller may. `finish`, if there is one, gives the call's
// result.
// The rules of FileSystem's functions apply to the handler.
Outcome create_file(const Call& call, Location absent, mode_t mode,
                    const std::function<int64_t(const Location& created)>& finish = nullptr);

}  // namespace seedbed::guest
