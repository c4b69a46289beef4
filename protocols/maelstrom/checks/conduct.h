// The checks that apply to every workload.
#pragma once

#include <memory>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

// Checks that the program runs and follows the protocol. A failure here explains any other failure,
// so these come first.
std::vector<CheckSpec> checks_of_conduct();
// Checks of availability, progress and the number of messages.
std::vector<CheckSpec> checks_of_service();

// Makes `checker` inconclusive instead of violated if a program had a timer that virtual time did
// not fire. Returns `checker` itself where no timer can explain its findings.
std::unique_ptr<Checker> excuse_pending_timers(std::unique_ptr<Checker> checker,
                                               const Setup& setup);

}  // namespace seedbed::maelstrom
