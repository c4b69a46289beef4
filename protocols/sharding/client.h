// ShardClient: a router's connection to one shard (protocols/parts/mover/client.h).
#pragma once

#include <utility>
#include <vector>

#include "protocols/parts/calls/leader.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::sharding {

class ShardClient final : public Client {
 public:
  // `env` is that of the shard's component.
  ShardClient(Env& env, std::vector<NodeId> members) : env_(env), leader_(std::move(members)) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }

 private:
  Env& env_;
  calls::PresumedLeader leader_;
};

}  // namespace seedbed::sharding
