// SegmentGate: decides what becomes of each TCP segment with data that a node sends. A run has at
// most one, for all its nodes.
#pragma once

#include "sim/os/supervisor/net/packet.h"
#include "sim/world/env.h"

namespace seedbed::programs {

class SegmentGate {
 public:
  enum class Fate {
    kSent,
    kHeld,     // until await_release() returns, and so is all that follows it in its direction
    kDropped,  // and both ends of its connection are reset
  };

  virtual ~SegmentGate() = default;

  // `sender` is the Env of the node. Does not block.
  virtual Fate admit(Env& sender, const guest::net::Packet& segment) = 0;
  // Blocks.
  virtual void await_release(const guest::net::Packet& segment) = 0;
};

}  // namespace seedbed::programs
