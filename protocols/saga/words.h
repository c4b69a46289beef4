// Short descriptions of the sagas' messages, disk writes and probes, for reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::saga {

// Describes a `send` or `durable` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);
// Describes a probe. Returns an empty string if there is nothing to show.
std::string caption(const TraceEvent& event);

}  // namespace seedbed::saga
