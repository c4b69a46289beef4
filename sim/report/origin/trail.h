// The trail of a finding: the events that made the state which it is about, however long ago.
//
//   const Trail trail = find_trail(input, finding);
//   write_trail(page, input, trail, ink);
//
// The search begins on the servers of the facts, and goes back to
//   1. the event where the actual value first shows, through the messages that brought it;
//   2. the last event with the expected value;
//   3. what the server last stored and received about the key or record;
//   4. its last restart, with the crash and the file that it had last replaced, as by a checkpoint;
//   5. the start of its leadership.
//
// A trace does not show how data flows inside a process. So a step says what its event contains,
// and never that the event is the mistake.
#pragma once

#include <string>
#include <vector>

#include "sim/check/checker.h"
#include "sim/report/report.h"
#include "sim/report/text.h"

namespace seedbed {

struct TrailStep {
  const StoredEvent* event = nullptr;  // points into ReportInput::events
  std::string text;                    // what happened: "stores: k1=5"
  std::string reason;                  // why it is listed; empty if the text says it
};
using Trail = std::vector<TrailStep>;

// At most 12 steps, oldest first. Empty if there is nothing to add to the facts, or if the nodes
// are programs, whose writes and probes have no wording.
Trail find_trail(const ReportInput& input, const CheckResult& finding);

// Lists the steps as (a), (b) and so on. Writes nothing for an empty trail.
void write_trail(Page& page, const ReportInput& input, const Trail& trail, const Ink& ink);

}  // namespace seedbed
