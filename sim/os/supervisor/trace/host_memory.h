// Tells the host's refusals of memory from a program's own mistakes. The kernel executes a
// program's mmap(2) and its relatives, and the limits that a program sets are only stored, so every
// limit that strikes there is the host's.
#pragma once

#include <sys/types.h>

#include <csignal>
#include <cstdint>

#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

// True under `ulimit -v`, `ulimit -d` or strict overcommitting. Only then does the supervisor look
// at the results of the calls that change only memory.
bool host_limits_memory();

// Call it when the kernel has executed `call` for `process`. Notes a shortage if the host's limit
// has refused ordinary memory. Runtimes also ask for vast ranges or mere reservations, and do with
// less: if the limit has refused such a request, it returns true instead.
bool judge_memory_call(pid_t process, const SystemCall& call, int64_t result);

// Call it before `process` ends with the wait status `status`. Notes a shortage if it has failed by
// itself, and either `was_refused` a reservation or has no room left for its stack.
void judge_end_of_process(pid_t process, int status, bool was_refused);

// Notes a shortage if `fault` is the SIGBUS by which a mapped file gets no space for a page.
void judge_fault(pid_t process, const siginfo_t& fault);

}  // namespace seedbed::guest
