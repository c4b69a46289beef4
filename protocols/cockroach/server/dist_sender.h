// DistSender: divides a batch by range, sends the parts to their leaseholders in parallel, and
// combines the responses. It retries until a deadline, and follows leases and splits.
//
//   const BatchResponse response = sender.send({header, {Get{"a"}, Get{"z"}}}, env.now() + 1s);
#pragma once

#include <optional>

#include "protocols/cockroach/cockroach.pb.h"
#include "protocols/cockroach/kv/batch.h"
#include "protocols/cockroach/kv/hlc.h"
#include "protocols/cockroach/server/settings.h"
#include "protocols/parts/ranges/router.h"
#include "sim/world/env.h"

namespace seedbed::cockroach {

enum class Routing : uint8_t {
  kLeaseholder,
  kNearest,  // first the node's own replica, or else any: for follower reads
};

class DistSender {
 public:
  // `env` is that of the node. All arguments must outlive the sender.
  DistSender(Env& env, const Settings& settings, HybridLogicalClock& clock)
      : env_(env), settings_(settings), clock_(clock), router_(env, settings.layout) {}

  // Blocks. Even if the response has an error, other parts of the batch may have taken effect.
  BatchResponse send(const Batch& batch, NodeTime deadline,
                     Routing routing = Routing::kLeaseholder);

 private:
  // These three block.
  BatchResponse scan_in_order(const Header& header, Scan rest, NodeTime deadline, Routing routing);
  BatchResponse send_to_range(ranges::RangeId range, const Batch& batch, NodeTime deadline,
                              Routing routing);
  BatchResponse send_to_replica(ranges::RangeId range, NodeId replica, wire::Kv::Request request,
                                NodeTime deadline);
  NodeId nearest_replica(ranges::RangeId range);

  Env& env_;
  const Settings& settings_;
  HybridLogicalClock& clock_;
  ranges::Router router_;
};

}  // namespace seedbed::cockroach
