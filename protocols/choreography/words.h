// What is in messages and writes, in a few words, for people who read reports.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::choreography {

// Of a `send` event, or of a `durable` one; empty: its name is enough.
std::string content(const TraceEvent& event);
// Of a probe; empty: nothing to show.
std::string caption(const TraceEvent& event);

}  // namespace seedbed::choreography
