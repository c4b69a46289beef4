// Linearizability of a history of etcd. Every response has the revision of the store, so the order
// of the operations is known and needs no search. The anomalies:
//
//   stale-revision        a response has an older revision than one that returned before its call
//   duplicate-revision    two writes made the same revision
//   future-revision       a range returned a revision that the store had not reached
//   compacted-revision    a range or compaction succeeded below a compaction that had returned
//   wrong-response        a response contradicts the keys at its revision
//   unexplained-revision  no choice among the requests of unknown outcome explains all responses
//
// All but the last hold whichever clients are missing from the history. As in etcd's own model,
// leases do not expire.
#pragma once

#include <cstdint>
#include <span>

#include "sim/check/workloads/outcome.h"
#include "sim/history/etcd_operation.h"

namespace seedbed {

struct EtcdOptions {
  // The history has the requests of all clients. If not, a revision that none of them explains
  // makes the outcome inconclusive.
  bool all_clients = false;
  uint64_t max_steps = 4'000'000;  // see replay_etcd()
};

// `operations` are in the order of their calls. A pass means that a sequential execution from the
// empty store gives every response.
WorkloadOutcome check_etcd(std::span<const EtcdOperation> operations, const EtcdOptions& options);

}  // namespace seedbed
