// Server: the process on a node. It runs a gateway, and a replica of each range that the node is a
// member of.
#pragma once

#include <memory>
#include <string_view>

#include "protocols/cockroach/server/gateway.h"
#include "protocols/cockroach/server/node.h"
#include "protocols/parts/ranges/host.h"
#include "sim/world/process.h"

namespace seedbed::cockroach {

class Server final : public Process {
 public:
  Server(Env& env, Settings settings);

  void start() override;

 private:
  // `child` is an encoded Child, or empty for one of the first ranges.
  std::unique_ptr<Process> make_replica(Env& env, const ranges::Descriptor& range,
                                        std::string_view child);

  Node node_;
  ranges::Host host_;
  Gateway gateway_;
};

}  // namespace seedbed::cockroach
