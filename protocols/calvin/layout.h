// Layout: maps servers to partitions and replicas. Every replica has all partitions. The servers of
// one partition, one in each replica, form the Raft group that replicates the partition's log.
//
//   servers 1 2 3   partition 0 of the replicas 0 1 2
//   servers 4 5 6   partition 1
#pragma once

#include <algorithm>
#include <vector>

#include "protocols/calvin/core/types.h"
#include "sim/core/ids.h"

namespace seedbed::calvin {

class Layout {
 public:
  // `servers` may have gaps, as in a shrunk reproducer. The remaining servers keep their groups.
  Layout(const std::vector<NodeId>& servers, uint32_t replicas) : replicas_(replicas) {
    for (const NodeId server : servers) {
      const bool next = members_.empty() || row_of(members_.back().front()) != row_of(server);
      if (next) members_.emplace_back();
      members_.back().push_back(server);
      partitions_.resize(std::max<size_t>(partitions_.size(), seedbed::number(server) + 1));
      partitions_[seedbed::number(server)] = Partition{partitions() - 1};
    }
    if (members_.empty()) members_.emplace_back();
  }

  uint32_t partitions() const { return static_cast<uint32_t>(members_.size()); }
  // The servers of `partition`, ordered by replica.
  const std::vector<NodeId>& members(Partition partition) const {
    return members_[number(partition)];
  }
  Partition partition_of(NodeId server) const {
    const size_t place = seedbed::number(server);
    return place < partitions_.size() ? partitions_[place] : Partition{0};
  }
  // The server of `partition` that `server` contacts at attempt number `turn`: at attempt 0 the one
  // in its own replica, then the others in rotation.
  NodeId nearest(Partition partition, NodeId server, size_t turn) const {
    const std::vector<NodeId>& members = members_[number(partition)];
    const uint32_t replica = replica_of(server);
    size_t first = 0;  // wraps around to 0 if that replica has no such server
    while (first < members.size() && replica_of(members[first]) != replica) ++first;
    return members[(first + turn) % members.size()];
  }

 private:
  uint32_t row_of(NodeId server) const { return (seedbed::number(server) - 1) / replicas_; }
  uint32_t replica_of(NodeId server) const { return (seedbed::number(server) - 1) % replicas_; }

  uint32_t replicas_;
  std::vector<std::vector<NodeId>> members_;
  std::vector<Partition> partitions_;  // by server
};

}  // namespace seedbed::calvin
