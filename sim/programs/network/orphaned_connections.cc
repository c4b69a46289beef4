#include "sim/programs/network/orphaned_connections.h"

#include <algorithm>
#include <utility>

#include "sim/programs/network/messages.h"

namespace seedbed::programs {
namespace {

using guest::net::Packet;
using Resets = std::map<NodeId, std::vector<Packet>>;

bool is_same_end(const Packet& one, const Packet& other) {
  return one.connection == other.connection && one.from_opener == other.from_opener;
}

// No bytes are repeated: a program that is killed at one of its steps has run past that step.
void add_reset(std::vector<Packet>& resets, Packet last) {
  if (std::ranges::any_of(resets, [&](const Packet& reset) { return is_same_end(reset, last); }))
    return;
  last.kind = Packet::Kind::kReset;
  last.fin = false;
  last.bytes.clear();
  resets.push_back(std::move(last));
}

void forget(Resets& resets, NodeId node, const Packet& arrived) {
  const auto found = resets.find(node);
  if (found == resets.end()) return;
  std::erase_if(found->second, [&](const Packet& reset) { return is_same_end(reset, arrived); });
  if (found->second.empty()) resets.erase(found);
}

}  // namespace

void OrphanedConnections::add(NodeId node, const Packet& farewell) {
  add_reset(resets_[node], farewell);
}

void OrphanedConnections::note_fin(NodeId node, const Packet& fin) {
  add_reset(closing_[node], fin);
}

std::vector<Packet> OrphanedConnections::resets(NodeId node) const {
  const auto found = resets_.find(node);
  return found == resets_.end() ? std::vector<Packet>() : found->second;
}

void OrphanedConnections::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kCrash) {
    if (const auto closing = closing_.extract(event.node)) {
      for (const Packet& reset : closing.mapped()) add(event.node, reset);
    }
    if (event.bytes != kProcessKilled) resets_.erase(event.node);
  }
  if (event.kind != EventKind::kReceive) return;
  if (!resets_.contains(event.peer) && !closing_.contains(event.peer)) return;
  const auto* segment = dynamic_cast<const connection::Segment*>(event.payload);
  if (segment == nullptr) return;
  const Packet packet = packet_of(*segment);
  if (!packet.fin && packet.kind != Packet::Kind::kReset) return;
  forget(resets_, event.peer, packet);
  forget(closing_, event.peer, packet);
}

}  // namespace seedbed::programs
