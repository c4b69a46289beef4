// The files that the supervisor makes up: /proc, /sys and the resolver's settings. The host's own
// would differ between runs.
#pragma once

#include <string>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// What the caller of `call` finds at the canonical `path`; nothing unless the supervisor makes it
// up. A file that Linux has and the supervisor lacks is absent, and is reported.
std::optional<Location> virtual_file(const Call& call, const std::string& path);

}  // namespace seedbed::guest
