// Short descriptions of the messages of two-phase commit, for reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::two_phase_commit {

// Describes a `send` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);

}  // namespace seedbed::two_phase_commit
