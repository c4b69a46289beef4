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

}  // namespace seedbed::programs
