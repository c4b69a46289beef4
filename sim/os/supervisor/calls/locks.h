// Advisory locks on files.
#pragma once

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

// The commands of fcntl(2) that test, take and release record locks.
Outcome lock_record(const Call& call);

}  // namespace seedbed::guest
