// AntiEntropy: compares Merkle trees with the other owners in turn, and sends them the objects that
// differ (section 4.7). It only pushes; the other owner pushes in its own turn.
#pragma once

#include <string>
#include <vector>

#include "protocols/dynamo/peers.h"
#include "protocols/dynamo/replica.h"

namespace seedbed::dynamo {

class AntiEntropy {
 public:
  AntiEntropy(Env& env, Replica& replica, Peers& peers)
      : env_(env), replica_(replica), peers_(peers), last_peer_(env.self()) {}

  // Blocks. Synchronizes the next server that shares keys with this one.
  void synchronize_next();
  wire::Compare::Response on_compare(NodeId from, const wire::Compare::Request& request) const;

 private:
  // Valid until the caller blocks.
  const MerkleTree& tree_for(NodeId peer) const;
  // Blocks. Returns the stored keys whose digests `peer` does not have.
  std::vector<std::string> differing_keys(NodeId peer);

  Env& env_;
  Replica& replica_;
  Peers& peers_;
  NodeId last_peer_;
};

}  // namespace seedbed::dynamo
