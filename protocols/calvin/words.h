// What is in messages and writes, in a few words, for people who read reports.
#pragma once

#include <optional>
#include <string>

#include "sim/core/event.h"

namespace seedbed::calvin {

// Of a `send` event, or of a `durable` one; empty: its name is enough.
std::string content(const TraceEvent& event);
// Of a probe; empty: nothing to show.
std::string caption(const TraceEvent& event);
// Whether a probe says that its speaker leads its partition from now on, or no longer.
std::optional<bool> leads(const TraceEvent& event);

}  // namespace seedbed::calvin
