// Where shards run. Each is a component with a Raft group on consecutive servers.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "protocols/parts/mover/core/config.h"
#include "sim/core/ids.h"

namespace seedbed::sharding {

using ShardId = mover::StoreId;

inline std::string component_of(ShardId shard) { return "shard" + std::to_string(shard); }

struct Placement {
  std::vector<NodeId> servers;
  size_t replicas = 1;  // at most as many as there are servers

  std::vector<NodeId> members_of(ShardId shard) const {
    std::vector<NodeId> members;
    for (size_t i = 0; i < replicas; ++i) members.push_back(servers[(shard + i) % servers.size()]);
    std::sort(members.begin(), members.end());
    return members;
  }
};

}  // namespace seedbed::sharding
