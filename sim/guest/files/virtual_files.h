// /proc and /sys, as far as servers and their scripts need them. The host's differ between runs.
#pragma once

#include <string>

#include "sim/guest/call.h"

namespace seedbed::guest {

// What the caller of `call` finds at the canonical `path`; nothing unless the supervisor makes it
// up.
std::optional<Location> virtual_file(const Call& call, const std::string& path);

}  // namespace seedbed::guest
