// Formats the messages and probes of programs for reports. ProtocolSpec describes each function.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::maelstrom {

std::string caption(const TraceEvent& event);
std::string name_of_message(const TraceEvent& event);
std::string content(const TraceEvent& event);

}  // namespace seedbed::maelstrom
