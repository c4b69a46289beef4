// The event of a thread's stall in a supervised program.
#pragma once

#include <string_view>

#include "sim/core/event.h"

namespace seedbed {

// A `choice` event at the end of the stall. Its value is the length in nanoseconds, and its bytes
// are a sentence that names the thread, its place, and the threads that have run meanwhile.
inline constexpr std::string_view kStallEvent = "thread.stall";

inline bool is_stall(const TraceEvent& event) {
  return event.kind == EventKind::kChoice && event.name == kStallEvent;
}

}  // namespace seedbed
