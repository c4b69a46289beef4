#include "sim/programs/network/orphaned_connections.h"

#include <utility>

#include "sim/programs/network/messages.h"

namespace seedbed::programs {

using guest::net::Packet;

// No bytes are repeated: a program that is killed at one of its steps has run past that step.
void OrphanedConnections::Resets::add(Packet last) {
  if (!serials_.try_emplace({last.connection, last.from_opener}, ++last_serial_).second) return;
  last.kind = Packet::Kind::kReset;
  last.fin = false;
  last.bytes.clear();
  by_serial_.emplace(last_serial_, std::move(last));
}

void OrphanedConnections::Resets::remove(const Packet& arrived) {
  if (const auto entry = serials_.extract({arrived.connection, arrived.from_opener}))
    by_serial_.erase(entry.mapped());
}

std::vector<Packet> OrphanedConnections::Resets::packets() const {
  std::vector<Packet> all;
  all.reserve(by_serial_.size());
  for (const auto& [serial, reset] : by_serial_) all.push_back(reset);
  return all;
}

void OrphanedConnections::add(NodeId node, const Packet& farewell) { resets_[node].add(farewell); }

void OrphanedConnections::note_fin(NodeId node, const Packet& fin) { closing_[node].add(fin); }

std::vector<Packet> OrphanedConnections::resets(NodeId node) const {
  const auto found = resets_.find(node);
  return found == resets_.end() ? std::vector<Packet>() : found->second.packets();
}

void OrphanedConnections::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kCrash) {
    if (const auto closing = closing_.extract(event.node)) {
      for (const Packet& reset : closing.mapped().packets()) add(event.node, reset);
    }
    if (event.bytes != kProcessKilled) resets_.erase(event.node);
  }
  if (event.kind != EventKind::kReceive) return;
  if (!resets_.contains(event.peer) && !closing_.contains(event.peer)) return;
  const auto* segment = dynamic_cast<const connection::Segment*>(event.payload);
  if (segment == nullptr) return;
  const Packet packet = packet_of(*segment);
  if (!packet.fin && packet.kind != Packet::Kind::kReset) return;
  for (std::map<NodeId, Resets>* by_node : {&resets_, &closing_}) {
    const auto found = by_node->find(event.peer);
    if (found == by_node->end()) continue;
    found->second.remove(packet);
    if (found->second.empty()) by_node->erase(found);
  }
}

}  // namespace seedbed::programs
