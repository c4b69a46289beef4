// The unique-id workload of Jepsen and Maelstrom: no two ok `generate` operations on one key may
// return the same id. Operations that failed or are unknown returned none.
#pragma once

#include "sim/check/workloads/outcome.h"
#include "sim/history/history.h"

namespace seedbed {

// True if the history has operations, and all are `generate`.
bool speaks_of_unique_ids(const History& history);

// Reports `duplicate-id`. Inconclusive if no id was returned.
WorkloadOutcome check_unique_ids(const History& history);

}  // namespace seedbed
