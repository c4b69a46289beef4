// Closing, duplicating and controlling descriptors.
#pragma once

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// The result of an ioctl(2) that nothing here serves. It is reported, unless Linux refuses it too.
int64_t unknown_ioctl(const Call& call);
// Sends SIGIO to the owner of each description with O_ASYNC that has news, and SIGURG to that of
// each socket whose peer has announced an urgent byte.
void send_io_signals(Kernel& kernel);

}  // namespace seedbed::guest
