// The client of cockroach. It runs each transaction on a gateway that it picks at random, as a load
// balancer would, so consecutive transactions take their timestamps from different clocks.
//
// Writes wait in the client until the next read or the commit. A commit that gets no clear answer
// is reported as unknown.
#pragma once

#include <memory>
#include <vector>

#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::cockroach {

struct ClientOptions {
  std::vector<NodeId> gateways;
  // Each operation also writes its number, so that it can be run again after an ambiguous commit.
  bool idempotency_keys = true;
  // Operations that only read do so in the past, on the nearest replicas.
  bool follower_reads = false;
  Duration timeout = 1500ms;  // of an attempt, which may run several transactions
};

std::unique_ptr<Client> make_client(Env& env, const ClientOptions& options);

}  // namespace seedbed::cockroach
