// Keeps the supervisor and the thread that it runs on one processor. They take turns, and waking
// another processor at each turn triples the cost of a system call.
#pragma once

#include <sys/types.h>

namespace seedbed::guest {

// Pins the calling thread. Every so often it moves to the processor that the kernel prefers, so
// that the workers of a hunt do not stay on the same one.
void pin_supervisor();
// Gives the calling thread its original affinity back.
void unpin_supervisor();
// Moves `thread` to the supervisor's processor, unless `*processor` says that it is there.
void follow_supervisor(pid_t thread, int* processor);

}  // namespace seedbed::guest
