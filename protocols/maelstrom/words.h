// What reports call the messages and probes of programs (ProtocolSpec has what each is for).
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::maelstrom {

std::string caption(const TraceEvent& event);
std::string name_of_message(const TraceEvent& event);
std::string content(const TraceEvent& event);

}  // namespace seedbed::maelstrom
