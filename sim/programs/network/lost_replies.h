// LostReplies: decides which segments of a node the fault lost_reply takes. A reply is data on a
// connection that the node has accepted. Once one is lost, its connection stays silent, so that no
// retransmission delivers it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "sim/fault/program_faults.h"
#include "sim/os/supervisor/net/packet.h"

namespace seedbed::programs {

class LostReplies {
 public:
  LostReplies(NodeId self, std::shared_ptr<ProgramFaults> faults)
      : self_(self), faults_(std::move(faults)) {}

  bool is_silenced(const guest::net::Packet& packet) const;
  // If `packet` is a reply to `caller` that gets lost, silences its connection, and returns the id
  // of the fault.
  std::optional<uint32_t> lose(const guest::net::Packet& packet, NodeId caller);
  // How much of the packet that `fault` has just taken arrives all the same: some of the segments
  // that it would have on Ethernet, but never all.
  size_t arriving_bytes(const guest::net::Packet& packet, uint32_t fault) const;
  bool is_in_effect(uint32_t fault) const { return faults_->reply_losses.contains(fault); }
  void end_silence(const guest::net::Packet& packet) { silenced_.erase(packet.connection); }

 private:
  NodeId self_;
  std::shared_ptr<ProgramFaults> faults_;
  std::set<uint64_t> silenced_;
};

}  // namespace seedbed::programs
