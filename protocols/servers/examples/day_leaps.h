// Lets days pass at the cost of minutes, so that a trial reaches scheduled jobs. The servers are
// paused for most of each hour, and run around its beginning. A job whose time has passed meanwhile
// runs then, unless its scheduler drops it.
//
//   leap_through_days(client, 1, [&] { await_end_of_work(); });   // Blocks.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/programs/node/machine.h"

namespace seedbed::servers {

// Blocks. `await_rest` is called before each pause, and must block until the servers are idle.
void leap_through_days(programs::Machine& client, uint32_t days,
                       const std::function<void()>& await_rest);

}  // namespace seedbed::servers
