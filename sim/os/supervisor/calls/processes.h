// Finds the processes that system calls name. These functions throw CallError.
#pragma once

#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {

// The process that has `id`, or a thread with it; 0 stands for the caller. Fails with ESRCH.
Process& named_process(const Call& call, int id);

// Opens a descriptor for the process `id`, as pidfd_open(2) does.
int64_t install_pidfd(const Call& call, int id, int flags);
// The id of the process of such a descriptor. The process may be gone.
int process_of_pidfd(const Call& call, int descriptor);

}  // namespace seedbed::guest
