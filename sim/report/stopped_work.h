// Where the work of a run without progress has stopped. The stuck item is what the failed check
// names, such as a transaction, or else the work of the client or server that the check blames.
//
//   Last step: 4.691 s  n2 stored PREPARED n1.1.70
//   Should continue: the recovery of n2, which restarted at 5.100 s
//   Repeated since: n1 sent Decide to n2 [COMMIT n1.1.70], 31 times until 19.950 s
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/report/report.h"

namespace seedbed {

struct StoppedWork {
  std::string item;                        // "on n1.1.70", "of c4"
  std::string last_step;                   // the last event of the item that was no repetition
  std::vector<std::string> continuations;  // the timers and recoveries that were due after it
  std::vector<std::string> repetitions;    // since the last step, the most frequent first
};

// `check` is null if the run failed only because its clients did not finish. Returns nothing if no
// event belongs to the item.
std::optional<StoppedWork> stopped_work(const ReportInput& input, const CheckResult* check);

}  // namespace seedbed
