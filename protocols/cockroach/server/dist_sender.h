// DistSender: divides a batch by range, sends the parts to their leaseholders in parallel, and
// combines the responses. It retries until a deadline, and follows leases and splits.
//
//   const BatchResponse response = sender.send({header, {Get{"a"}, Get{"z"}}}, env.now() + 1s);
#pragma once

#include <optional>

#include "protocols/cockroach/kv/batch.h"
#include "protocols/cockroach/kv/hlc.h"
#include "protocols/parts/ranges/router.h"
#include "sim/world/env.h"

namespace seedbed::cockroach {

enum class Routing : uint8_t {
  kLeaseholder,
  kNearest,  // first the node's own replica, or else any: for follower reads
};

class DistSender {
 public:
  // A replica answers within this time, if only to say that it is still waiting.
  static constexpr Duration kAttemptTimeout = 200ms;

  // `env` is that of the node. All arguments must outlive the sender.
  DistSender(Env& env, const ranges::Layout& layout, HybridLogicalClock& clock)
      : env_(env), layout_(layout), clock_(clock), router_(env, layout) {}

  // Blocks. Even if the response has an error, other parts of the batch may have taken effect.
  BatchResponse send(const Batch& batch, NodeTime deadline,
                     Routing routing = Routing::kLeaseholder);

 private:
  // Both block.
  BatchResponse send_to_range(ranges::RangeId range, const Batch& batch, NodeTime deadline,
                              Routing routing);
  BatchResponse send_to_replica(ranges::RangeId range, NodeId replica, const Batch& batch,
                                NodeTime deadline);
  NodeId nearest_replica(ranges::RangeId range);

  Env& env_;
  const ranges::Layout& layout_;
  HybridLogicalClock& clock_;
  ranges::Router router_;
};

}  // namespace seedbed::cockroach
