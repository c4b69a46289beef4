#include "protocols/cockroach/server/dist_sender.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "protocols/cockroach/cockroach.pb.h"
#include "protocols/parts/ranges/convert.h"
#include "sim/core/codec.h"
#include "sim/core/wait.h"

namespace seedbed::cockroach {
namespace {

constexpr Site kNearestReplica("cockroach.nearest_replica", ChoiceClass::kAmbient);
constexpr Site kSlowPart("cockroach.slow_part_of_batch", ChoiceClass::kFault);
constexpr Duration kRedirectPause = 10ms;

void combine(BatchResponse& all, BatchResponse part) {
  all.error = std::max(all.error, part.error);
  all.write_timestamp = std::max(all.write_timestamp, part.write_timestamp);
  all.values.merge(part.values);
  all.observed_timestamps.merge(part.observed_timestamps);
  if (part.record) all.record = std::move(part.record);
}

// A Scan or RefreshRange for a part of its span.
Request truncated(const Request& request, const mvcc::KeySpan& part) {
  if (const auto* scan = std::get_if<Scan>(&request)) {
    return Scan{part.start, part.end, scan->limit};
  }
  return RefreshRange{part.start, part.end, std::get<RefreshRange>(request).from};
}

}  // namespace

// QueryIntent waits for a write to replicate. It goes in a part of its own, so that an EndTxn for
// the same range does not wait with it.
BatchResponse DistSender::send(const Batch& batch, NodeTime deadline, Routing routing) {
  std::map<std::pair<ranges::RangeId, bool>, std::vector<Request>> parts;
  for (const Request& request : batch.requests) {
    if (const auto* scan = std::get_if<Scan>(&request); scan != nullptr && scan->limit > 0) {
      return scan_in_order(batch.header, *scan, deadline, routing);
    }
    if (std::optional<mvcc::KeySpan> rest = span_of(request)) {
      while (!rest->empty()) {
        const mvcc::KeySpan part = router_.first_part(*rest);
        parts[{router_.range_of(part.start), false}].push_back(truncated(request, part));
        rest->start = part.end;
      }
      continue;
    }
    const bool is_proof = std::holds_alternative<QueryIntent>(request);
    parts[{router_.range_of(key_of(request)), is_proof}].push_back(request);
  }
  if (parts.size() == 1) return send_to_range(parts.begin()->first.first, batch, deadline, routing);
  BatchResponse all;
  size_t running = parts.size();
  Signal finished(env_.scheduler());
  for (auto& part : parts) {
    env_.spawn("partial batch", [&, own = &part] {
      if (const uint64_t steps = env_.buggify(kSlowPart, 8)) env_.sleep(steps * kRedirectPause);
      const Batch partial{.header = batch.header, .requests = std::move(own->second)};
      combine(all, send_to_range(own->first.first, partial, deadline, routing));
      if (--running == 0) finished.notify_all();
    });
  }
  while (running > 0) finished.wait();
  return all;
}

// Each range gets what is left of the limit.
BatchResponse DistSender::scan_in_order(const Header& header, Scan rest, NodeTime deadline,
                                        Routing routing) {
  BatchResponse all;
  while (all.ok() && rest.limit > 0 && rest.key < rest.end) {
    const mvcc::KeySpan part = router_.first_part({rest.key, rest.end});
    BatchResponse response = send_to_range(router_.range_of(part.start),
                                           {header, {truncated(rest, part)}}, deadline, routing);
    rest.limit -= static_cast<uint32_t>(response.values.size());
    rest.key = part.end;
    combine(all, std::move(response));
  }
  return all;
}

BatchResponse DistSender::send_to_range(ranges::RangeId range, const Batch& batch,
                                        NodeTime deadline, Routing routing) {
  calls::PresumedLeader& leaseholder = router_.leader_of(range);
  wire::Kv::Request request;
  request.set_batch(Codec::encode(batch));
  // A transaction with high priority does not wait its turn.
  if (settings_.lock_wait_queues && !batch.header.txn.high_priority()) {
    ranges::to_wire(clock_.now(), request.mutable_first_sent());
  }
  for (bool nearest = routing == Routing::kNearest; env_.now() < deadline; nearest = false) {
    const NodeId asked = nearest ? nearest_replica(range) : leaseholder.server();
    BatchResponse response = send_to_replica(range, asked, request, deadline);
    switch (response.error) {
      case KvError::kRangeKeyMismatch:
        INVARIANT(response.redirect.range.has_value(), "range {} has lost keys without a split",
                  range);
        router_.learn(*response.redirect.range);
        return send(batch, deadline, routing);
      case KvError::kNotLeaseholder:
      case KvError::kClockOffset:
      case KvError::kNoAnswer:
        // Another fiber may have moved on already.
        if (leaseholder.server() == asked && !leaseholder.redirect(response.redirect.leaseholder)) {
          env_.sleep(kRedirectPause);
        }
        break;
      case KvError::kStillWaiting: break;
      default: return response;
    }
  }
  return {.error = KvError::kNoAnswer};
}

BatchResponse DistSender::send_to_replica(ranges::RangeId range, NodeId replica,
                                          wire::Kv::Request request, NodeTime deadline) {
  ranges::to_wire(clock_.now(), request.mutable_clock());
  const AdaptiveTimeout timeout{.least = settings_.attempt_timeout(),
                                .most = deadline - env_.now()};
  const auto answer =
      router_.env_of(range).call_adaptive<wire::Kv>(replica, std::move(request), timeout);
  BatchResponse response;
  if (!answer || !Codec::decode_into(answer->result(), response)) {
    return {.error = KvError::kNoAnswer};
  }
  clock_.update(ranges::from_wire(answer->clock()));
  clock_.update(response.write_timestamp);
  return response;
}

NodeId DistSender::nearest_replica(ranges::RangeId range) {
  if (settings_.layout.is_member(range, env_.self())) return env_.self();
  const std::vector<NodeId> members = settings_.layout.members_of(range);
  return members[env_.random(kNearestReplica, members.size())];
}

}  // namespace seedbed::cockroach
