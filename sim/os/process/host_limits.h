// How those who run programs notice a shortage of the host (sim/core/host/shortage.h) that no errno
// shows. Within a run, the caller holds the door.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "sim/core/host/shortage.h"

namespace seedbed {

class ChildFailure;

// The failure of any program that meets `shortage`.
ChildFailure failure_after(Shortage shortage);
// Throws that failure if a shortage has been noted.
void require_no_shortage();

// Call it with each descriptor that stays open, or with -1 and its errno. It raises this process's
// limit in good time. It notes a shortage while a few descriptors are still free, so that no file
// that is opened only for a moment can fail unnoticed.
void note_descriptor(int descriptor);

// How many processes the kernel has killed for a lack of memory: in this process's cgroup, or else
// on the machine. Zero if the kernel does not say.
uint64_t out_of_memory_kills();

// Blocks until `child` has ended, and does not reap it. True if the kernel has killed it at the
// hard limit of processor time, which it has inherited from this process.
bool ends_at_hard_limit_of_time(pid_t child);

// True if the file system of the temporary folder has less than 1 MiB free.
bool is_temporary_folder_full();

}  // namespace seedbed
