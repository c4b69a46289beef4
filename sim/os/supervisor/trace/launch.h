// Starts the first process of a supervised program.
#pragma once

#include <string>
#include <vector>

#include "sim/core/host/shortage.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

struct Launch {
  std::string executable;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::string directory;
  int vdso = -1;                 // becomes kVdsoDescriptor
  bool has_instruments = false;  // see make_filter()
};

// Returns a traced process that is stopped at the entry of its execve. The kernel kills the process
// and its descendants when the calling thread ends. Throws std::system_error, whose text names the
// system call that failed.
Tracee launch(const Launch& launch);

// The shortage of the host, if any, that is the obstacle of support() (sim/os/supervisor/guest.h).
Shortage shortage_behind_obstacle();

// Becomes the tracer of `process`, with the options of launch(). Returns false and sets errno if
// the system refuses.
bool seize(pid_t process);

// True if this process may switch off address randomization for its children.
bool can_fix_addresses();

}  // namespace seedbed::guest
