// Checks that the running code may block. Tasks may; handlers of one-way messages and other
// simulator callbacks may not.
#pragma once

#include "sim/core/check.h"
#include "sim/core/fiber.h"
#include "sim/core/scheduler.h"

namespace seedbed {

// Ends the run with an invariant violation if the caller may not block.
inline void require_task(const Scheduler& scheduler) {
  SEEDBED_INVARIANT(scheduler.current() != nullptr && !NoSuspend::active(),
                    "a message handler waits, which stops the world: let it take note and return, "
                    "or wait in a task of Env::spawn()");
}

}  // namespace seedbed
