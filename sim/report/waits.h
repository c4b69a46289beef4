// What each server waits for at the end of a run, derived from the events of the world alone, so
// that it works for every protocol.
//
//   n1  LEADER t5  an answer from n3 (down) to Prepare: t7, sent 57 times since 3.204 s
//   n2  up         its disk: an operation on wal/log is pending since 2.981 s
#pragma once

#include <string>
#include <vector>

#include "sim/report/report.h"

namespace seedbed {

struct ServerWaits {
  NodeId node{};
  std::string state;  // as Doings::state
  // Never empty. The most certain comes first: a restart, the disk, answers that do not come, and
  // then messages that are repeated although they are answered.
  std::vector<std::string> waits;
  bool is_idle = false;  // it has no open request
};

// True if the run failed to make progress, whether or not that is excused.
bool lacks_progress(const RunResult& result);

// One entry for each server that was started. Empty if the events were not recorded.
std::vector<ServerWaits> waits_of_servers(const ReportInput& input);

}  // namespace seedbed
