// Determines which nodes must make progress after the faults end, when some servers and links are
// permanently lost.
//
// Progress is required only of a large enough set of fully connected servers (the core), and of
// clients that reach all of them.
#pragma once

#include <functional>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed {

struct Remains {
  std::vector<NodeId> servers;  // the surviving servers
  std::vector<NodeId> clients;
  // The minimum size of a core that can make progress.
  size_t least = 1;
  std::vector<NodeId> vital;  // servers that the core must include
  // The protocol's own checks account for lost links. Progress may then be required of every server
  // and, if there is no core, of clients that reach all servers.
  bool judged_by_protocol = false;
  // Whether messages will always pass between two nodes, in both directions.
  std::function<bool(NodeId one, NodeId other)> linked;
};

// The nodes that are exempt from progress: servers, then clients, in the given order.
std::vector<NodeId> cut_off(const Remains& remains);

}  // namespace seedbed
