// Changing the mode, owner and times of files.
#pragma once

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// Stores a change that the caller may make, and tells the file's watches. Returns 0.
int64_t store_attributes(const Call& call, Location file, mode_t mode, Attributes attributes);

}  // namespace seedbed::guest
