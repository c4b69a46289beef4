// seedbed check of the workloads that have a checker of their own instead of a model: unique ids,
// Kafka's logs, etcd, feeds, leases and job queues.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/history/history.h"
#include "tools/cli/check/history.h"
#include "tools/cli/check/weaker.h"

namespace seedbed {

struct WorkloadOpinion {
  std::string_view object;  // what the history speaks of: "logs"
  uint64_t keys = 0;
  WeakOpinion opinion;
};

// Judges `history`, which was read from `file`. Returns nullopt if it is of none of these
// workloads. Throws ConfigError if an option does not apply to its workload, or if an operation is
// malformed.
std::optional<WorkloadOpinion> judge_workload(const History& history, const HistoryFile& file,
                                              const HistoryCheckOptions& options,
                                              const Terminal& terminal);

}  // namespace seedbed
