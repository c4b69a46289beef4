// Short descriptions of the primary-backup messages, for reports.
#pragma once

#include <functional>
#include <string>

#include "sim/core/event.h"

namespace seedbed::primary_backup {

// Describes a `send` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);

// Returns a function that captions probes: which command a replica applies, and whether its state
// reflects it. The function remembers earlier messages, so create one for each run.
std::function<std::string(const TraceEvent& event)> make_caption();

}  // namespace seedbed::primary_backup
