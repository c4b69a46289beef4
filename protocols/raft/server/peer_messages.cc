#include "protocols/raft/server/peer_messages.h"

#include <variant>

namespace seedbed::raft {

const SealedMessage& PeerSealer::seal(const Message& message) {
  if (last_ == nullptr || *last_ != message) {
    sealed_ = std::visit(
        [](const auto& one) { return seal_returned([&] { return to_wire(one); }); }, message);
  }
  last_ = &message;
  return sealed_;
}

}  // namespace seedbed::raft
