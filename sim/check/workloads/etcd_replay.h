// Replays a history of etcd from the empty store, revision by revision. A revision that no response
// claims must be the work of a request of unknown outcome, or of a lease revocation; a depth-first
// search tries those.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "sim/check/workloads/etcd_store.h"

namespace seedbed {

// The ok operations that belong to one revision.
struct EtcdRevision {
  const EtcdOperation* writer = nullptr;      // nullptr: no response claims the revision
  std::vector<const EtcdOperation*> readers;  // saw the store at this revision; revocations too
};
using EtcdRevisions = std::map<int64_t, EtcdRevision>;

struct EtcdReplay {
  enum class Status : uint8_t { kExplained, kImpossible, kOutOfSteps };

  Status status = Status::kExplained;
  EtcdConflict conflict;  // unless explained: what ended the attempt that came furthest
};

// `revisions` must not be empty, and refers to `operations`, which are in the order of their calls.
// A step is one request that is tried or applied.
EtcdReplay replay_etcd(std::span<const EtcdOperation> operations, const EtcdRevisions& revisions,
                       uint64_t max_steps);

}  // namespace seedbed
