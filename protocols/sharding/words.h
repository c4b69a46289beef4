// The messages of sharding in words, for reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::sharding {

// Of a `send` or `durable` event without its component; empty if its name is enough.
std::string content(const TraceEvent& event);

}  // namespace seedbed::sharding
