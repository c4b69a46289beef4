// Describes the messages and log records of dynamo for reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::dynamo {

// For ProtocolSpec::content.
std::string content(const TraceEvent& event);

}  // namespace seedbed::dynamo
