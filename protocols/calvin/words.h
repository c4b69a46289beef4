// Formats Calvin's messages and probes for reports.
#pragma once

#include <optional>
#include <string>

#include "sim/core/event.h"

namespace seedbed::calvin {

// Summarizes the message of a `send` event. Empty if the message's name says enough.
std::string content(const TraceEvent& event);
// The diagram caption of a probe. Empty if the probe is not shown.
std::string caption(const TraceEvent& event);
// For a probe that reports a role change, whether its server is now the leader. Otherwise nothing.
std::optional<bool> leads(const TraceEvent& event);

}  // namespace seedbed::calvin
