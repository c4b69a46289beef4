// The folders /proc/PID of a node's processes. Their figures of time and memory are constant.
#pragma once

#include <string_view>

#include "sim/guest/call.h"

namespace seedbed::guest {

// `name` is relative to the folder, and begins with a slash unless it is empty. The result has no
// path.
Location process_file(const Call& call, const Process& process, std::string_view name);

}  // namespace seedbed::guest
