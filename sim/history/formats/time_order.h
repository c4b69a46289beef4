// A file has two orders of events: that of its lines, and that of their times. They differ if a
// recorder writes each invocation beside its return, or one client after another.
#pragma once

#include <map>

#include "sim/history/finding.h"
#include "sim/history/history.h"

namespace seedbed {

// Times that are no whole numbers. Their unit is unknown, so entries do not keep them.
using FractionalTimes = std::map<EventIndex, long double>;

// Adds a finding for each operation that the lines put after another one, although by the times it
// returned before that one began.
void find_time_contradictions(const HistoryParts& parts, const FractionalTimes& fractional,
                              Findings* findings);

// True if the history has times, and no event has an earlier one than an event before it.
bool times_ascend(const History& history);

// Returns the history with its events sorted by time; equal times keep their order. Requires
// history.has_times().
History in_time_order(History history);

}  // namespace seedbed
