// Futexes, for the other calls that wake their waiters.
#pragma once

#include <cstdint>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// Wakes at most `count` threads that wait at the address of `key` with any of its bits, the longest
// waiting first. `process` gives the address its meaning. Returns how many were woken.
int64_t wake_futex(Kernel& kernel, const Process& process, const FutexWait& key, int64_t count);

// Marks the robust mutexes that `thread` holds as abandoned, and wakes their waiters. The thread is
// about to end. Returns true if it held any.
bool release_robust_futexes(Kernel& kernel, const Thread& thread);

}  // namespace seedbed::guest
