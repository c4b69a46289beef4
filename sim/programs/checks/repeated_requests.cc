#include "sim/programs/checks/repeated_requests.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/check/payload.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {
namespace {

// Longer requests are compared by their size and this many bytes.
constexpr uint64_t kMaxHashedRequestBytes = 16 << 10;

EventIndex end_of_operation(const RecordedOperation& operation) {
  return operation.ended ? operation.ended->event : EventIndex{UINT64_MAX};
}

}  // namespace

void RepeatedRequests::follow(const TraceEvent& event) {
  if (event.kind != EventKind::kSend || event.node <= setup_.servers.back()) return;
  const auto* segment = payload_as<connection::Segment>(event);
  if (segment == nullptr || !segment->from_opener() || segment->payload().empty()) return;
  Request& request = requests_
                         .try_emplace({event.node, segment->connection()},
                                      Request{event.index, segment->sequence()})
                         .first->second;
  // A retransmission may overlap the bytes that are known, and may be cut differently.
  const uint64_t known = request.first_offset + request.size - segment->sequence();
  if (known >= segment->payload().size()) return;
  const std::string_view fresh = std::string_view(segment->payload()).substr(known);
  const uint64_t room = kMaxHashedRequestBytes - std::min(request.size, kMaxHashedRequestBytes);
  for (const char byte : fresh.substr(0, room))
    request.hash = mix(request.hash, static_cast<unsigned char>(byte));
  request.size += fresh.size();
}

uint64_t RepeatedRequests::times_sent(const RecordedOperation& operation,
                                      std::span<const RecordedOperation> all) const {
  const NodeId client = operation.invoked.node;
  const auto may_own_requests = [&](const RecordedOperation& other) {
    return other.invoked.node == client && other.value != operation.value &&
           other.invoked.event < end_of_operation(operation) &&
           operation.invoked.event < end_of_operation(other);
  };
  if (std::ranges::any_of(all, may_own_requests)) return 1;
  std::vector<Request> own;
  for (auto next = requests_.lower_bound({client, 0});
       next != requests_.end() && next->first.first == client; ++next) {
    const EventIndex sent = next->second.first_segment;
    if (sent > operation.invoked.event && sent < end_of_operation(operation))
      own.push_back(next->second);
  }
  if (own.empty()) return 1;
  // An earlier request may be a login.
  const Request last = std::ranges::max(own, {}, &Request::first_segment);
  return std::ranges::count_if(
      own, [&](const Request& one) { return one.size == last.size && one.hash == last.hash; });
}

}  // namespace seedbed::programs
