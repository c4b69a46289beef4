#include "sim/programs/checks/situations.h"

#include <algorithm>

#include "sim/check/payload.h"
#include "sim/fault/catalogue.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/node/fired_fault.h"
#include "sim/run/roles/program_roles.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {
namespace {

// False for a retransmission. Moves `end` past the segment.
bool has_new_bytes(const connection::Segment& segment, uint64_t& end) {
  const uint64_t own_end = segment.sequence() + segment.payload().size();
  if (segment.payload().empty() || own_end <= end) return false;
  end = own_end;
  return true;
}

}  // namespace

void Situations::on_event(const TraceEvent& event) {
  if (!has_own_workload(*run_.setup().scenario)) return;
  has_met_fault_ |= !open_.empty() && (shows_fired_fault(event) || !faults_.empty());
  switch (event.kind) {
    case EventKind::kInvoke: return invoked(event);
    case EventKind::kReturn: return returned(event);
    case EventKind::kSend: return sent(event);
    case EventKind::kReceive: return arrived(event);
    case EventKind::kCrash:
      has_cut_power_ |= has_written_ && is_server(event.node) && event.bytes != kProcessKilled;
      std::erase_if(open_, [&](const auto& one) { return one.second.client == event.node; });
      return;
    case EventKind::kFaultBegin:
      faults_.insert(event.id);
      if (const FaultInfo* row = find_fault(event.name);
          row != nullptr && row->group == FaultGroup::kNetwork)
        partitions_[event.id] = {.begin = event.time};
      return;
    case EventKind::kFaultEnd:
      faults_.erase(event.id);
      if (const auto fault = partitions_.extract(event.id)) fault_ended(fault.mapped(), event.time);
      return;
    case EventKind::kDrop:
      if (static_cast<DropReason>(event.value) != DropReason::kPartition) return;
      for (auto& [id, fault] : partitions_) fault.separated.emplace(event.node, event.peer);
      return;
    case EventKind::kEnd:
      for (const auto& [id, fault] : partitions_) fault_ended(fault, event.time);
      return;
    default: return;
  }
}

void Situations::invoked(const TraceEvent& event) {
  const RecordedOperation& recorded = run_.operations.back();
  OpenOperation operation{.client = event.node,
                          .key = recorded.key,
                          .may_write = event.name != kRead && event.name != kGet};
  const auto conflicts = [&](const auto& other) {
    return other.second.may_write && other.second.key == operation.key;
  };
  has_overlapped_ |= operation.may_write && std::ranges::any_of(open_, conflicts);
  // Each request is compared with all of them, so those that a client never ends must not pile up.
  constexpr size_t kMaxOpen = 256;
  if (open_.size() == kMaxOpen) open_.erase(open_.begin());
  open_[event.id] = std::move(operation);
}

void Situations::returned(const TraceEvent& event) {
  const auto open = open_.extract(event.id);
  if (!open || event.value != static_cast<uint64_t>(Outcome::kOk)) return;
  const OpenOperation& operation = open.mapped();
  if (event.name != kWrite && event.name != kPut && event.name != kAdd) {
    Copies& copies = copies_[operation.key];
    has_read_after_cut_ |= has_cut_power_;
    has_read_stale_copy_ |= copies.stale.contains(operation.server);
    copies.read.insert(operation.server);
  }
  if (!operation.may_write) return;
  has_written_ = true;
  for (Copies* const copies :
       {&copies_[operation.key], &copies_[""]}) {  // "" is a read of all keys
    for (const NodeId replica : copies->read) {
      if (replica != operation.server) copies->stale.insert(replica);
    }
  }
}

// A request may arrive when its client has begun the next operation.
void Situations::sent(const TraceEvent& event) {
  if (is_server(event.node)) return;
  const auto* const segment = payload_as<connection::Segment>(event);
  if (segment != nullptr && !has_new_bytes(*segment, sent_[{event.node, segment->connection()}]))
    return;
  for (auto& [id, operation] : open_) {
    if (operation.client == event.node)
      operation.connections.insert(segment == nullptr ? event.id : segment->connection());
  }
}

// A repeated request may differ in an id, or be encrypted. So within an operation, its size on
// another connection is enough, and so is any second message of a node without connections.
void Situations::arrived(const TraceEvent& event) {
  if (!is_server(event.node) || is_server(event.peer)) return;
  const auto* const segment = received_as<connection::Segment>(event);
  const std::string_view bytes = segment == nullptr ? std::string_view() : segment->payload();
  const uint64_t connection = segment == nullptr ? event.id : segment->connection();
  if (segment != nullptr && !has_new_bytes(*segment, received_[{event.peer, connection}])) return;
  for (auto& [id, fault] : partitions_) fault.asked.insert(event.node);
  for (auto& [id, operation] : open_) {
    if (operation.client != event.peer || !operation.connections.contains(connection)) continue;
    operation.server = event.node;
    if (!operation.may_write || has_repeated_) continue;
    has_repeated_ =
        operation.requests.try_emplace(bytes.size(), connection).first->second != connection ||
        !operation.contents.insert(hash_bytes(bytes)).second;
  }
}

void Situations::fault_ended(const OpenFault& fault, Time end) {
  for (const auto& [one, other] : fault.separated) {
    if (fault.asked.contains(one) && fault.asked.contains(other))
      longest_partition_ = std::max(longest_partition_, end - fault.begin);
  }
}

bool Situations::is_server(NodeId node) const { return node <= run_.setup().servers.back(); }

PreconditionCounts Situations::counts() const {
  const auto is_of_client = [&](const RecordedOperation& one) {
    return !is_server(one.invoked.node);
  };
  if (!has_own_workload(*run_.setup().scenario) ||
      std::ranges::none_of(run_.operations, is_of_client))
    return {};
  PreconditionCounts counts;
  counts.examined_runs = 1;
  const auto need = [&](Precondition precondition, bool has_happened) {
    if (!has_happened) counts.unmet_runs[precondition] = 1;
  };
  need(Precondition::kRepeatedRequest, has_repeated_);
  need(Precondition::kFaultDuringOperation, has_met_fault_);
  need(Precondition::kOverlappingWrites, has_overlapped_);
  need(Precondition::kReadAfterPowerCut, has_read_after_cut_);
  need(Precondition::kSeparatedReplicas, longest_partition_ > Duration::zero());
  need(Precondition::kReadOfStaleReplica, has_read_stale_copy_);
  counts.longest_partition = {std::chrono::floor<std::chrono::milliseconds>(longest_partition_)};
  return counts;
}

}  // namespace seedbed::programs
