// What diagrams show of a program's assertions and observations.
#pragma once

#include <string>

#include "sim/core/event.h"

namespace seedbed::programs {

// For ProtocolSpec::caption. Empty for other probes, and for an assertion that is no news.
std::string caption_of_record(const TraceEvent& event);

}  // namespace seedbed::programs
