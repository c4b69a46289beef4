#include "sim/programs/network/lost_replies.h"

#include "sim/core/random.h"

namespace seedbed::programs {

bool LostReplies::is_silenced(const guest::net::Packet& packet) const {
  return !packet.from_opener && silenced_.contains(packet.connection);
}

std::optional<uint32_t> LostReplies::lose(const guest::net::Packet& packet, NodeId caller) {
  if (packet.kind != guest::net::Packet::Kind::kData || packet.from_opener || packet.bytes.empty())
    return std::nullopt;
  for (auto& [id, loss] : faults_->reply_losses) {
    if (!loss.strikes(self_, caller)) continue;
    silenced_.insert(packet.connection);
    return id;
  }
  return std::nullopt;
}

size_t LostReplies::arriving_bytes(const guest::net::Packet& packet, uint32_t fault) const {
  constexpr size_t kEthernetSegmentBytes = 1448;
  const size_t segments = (packet.bytes.size() - 1) / kEthernetSegmentBytes + 1;
  return kEthernetSegmentBytes * below(scramble(~faults_->reply_losses.at(fault).bits), segments);
}

}  // namespace seedbed::programs
