// Short descriptions of the store's messages, for reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::isolation {

// Describes a `send` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);

}  // namespace seedbed::isolation
