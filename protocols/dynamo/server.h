// Server: the process on each node. It connects the parts to their requests and timers.
#pragma once

#include <functional>
#include <string_view>

#include "protocols/dynamo/anti_entropy.h"
#include "protocols/dynamo/coordinator.h"
#include "protocols/dynamo/gossip.h"
#include "protocols/dynamo/reaper.h"
#include "sim/world/process.h"

namespace seedbed::dynamo {

class Server final : public Process {
 public:
  Server(Env& env, Cluster cluster, Rules rules);

  void start() override;
  // "add_server" and "remove_server" make the server `about` join and leave the ring.
  void operate(std::string_view order, NodeId about) override;

 private:
  void serve_requests();
  // Starts a fiber that calls `task` periodically. `name` must be a literal.
  void repeat(std::string_view name, int interval_ms, std::function<void()> task);

  Env& env_;
  Cluster cluster_;
  Replica replica_;
  Peers peers_;
  Coordinator coordinator_;
  Gossip gossip_;
  AntiEntropy anti_entropy_;
  Reaper reaper_;
  bool serving_ = false;
};

}  // namespace seedbed::dynamo
