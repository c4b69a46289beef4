// Server: the process on a node. It runs the node's member of the configuration group, and starts
// and stops its members of shards as the routing changes.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "protocols/parts/mover/coordinator.h"
#include "protocols/sharding/placement.h"
#include "sim/world/process.h"

namespace seedbed::sharding {

struct ServerOptions {
  Placement placement;
  mover::CoordinatorOptions coordinator;
  std::function<std::unique_ptr<Process>(Env& env, ShardId shard)> make_shard;
  ShardId max_shard = 0;  // the greatest id that the operator's changes can make
};

class Server final : public Process {
 public:
  Server(Env& env, ServerOptions options) : env_(env), options_(std::move(options)) {}

  void start() override;

 private:
  // Blocks.
  void start_known_shards();
  void start_shard(ShardId shard);
  // Blocks.
  void follow(const mover::Routing& routing);

  Env& env_;
  ServerOptions options_;
  std::set<ShardId> running_;
};

}  // namespace seedbed::sharding
