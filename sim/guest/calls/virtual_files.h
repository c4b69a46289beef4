// /proc and /sys, as far as language runtimes need them. The host's own would differ between runs.
#pragma once

#include <string>

#include "sim/guest/calls/call.h"

namespace seedbed::guest {

// What the caller of `call` finds at `path`, which is /proc, /sys or below them.
Location virtual_file(const Call& call, const std::string& path);

}  // namespace seedbed::guest
