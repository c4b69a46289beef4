// Finds out whether sleeping processes will wake up by themselves. Private to sim/os/process.
#pragma once

#include <sys/types.h>

#include <set>

namespace seedbed {

// False only if /proc shows that no thread of `processes` waits with a timeout, and that none of
// them has a timer or a handler for SIGALRM.
bool has_pending_timer(const std::set<pid_t>& processes);

}  // namespace seedbed
