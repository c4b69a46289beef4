// The Kafka workload of Jepsen and Maelstrom. Offsets may be sparse, so a gap counts only if some
// operation saw a message in it. The anomalies have the names that Jepsen gives them, but for two:
//
//   inconsistent-offsets   two messages at one offset
//   duplicate              a message at more offsets than it was sent
//   lost-write             an acknowledged message was never polled, though a later one was
//   aborted-read           an ok poll returned a message whose send failed (Jepsen: G1a)
//   unsent-read            a poll returned a message that nobody had sent (Jepsen: an exception)
//   precommitted-read      a transaction polled its own message
//   G1c                    transactions polled each other's messages in a cycle
//   int-poll-skip, int-nonmonotonic-poll, int-nonmonotonic-send      within one operation
//   poll-skip, nonmonotonic-poll, nonmonotonic-send                  between those of a process
//
// A consumer may jump between two operations after a subscribe, a seek or a rebalance, and in a
// log that was not assigned to it in between.
#pragma once

#include <span>

#include "sim/check/workloads/outcome.h"
#include "sim/history/log_operation.h"

namespace seedbed {

// `operations` are in the order of their invocations. Without an anomaly the outcome is still
// inconclusive if nothing was sent or polled, or if a consumer's last poll returned nothing though
// an acknowledged message had not been polled: that message may be lost, or only late.
WorkloadOutcome check_logs(std::span<const LogOperation> operations);

}  // namespace seedbed
