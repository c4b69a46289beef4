// SagaClient: places an order, and retries under the same operation number until it learns the
// outcome.
#pragma once

#include <string>
#include <vector>

#include "protocols/parts/calls/leader.h"
#include "protocols/saga/saga.pb.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::saga {

// Calls the orchestrators, and finds their leader by trying each in turn.
class Customer {
 public:
  Customer(Env& env, std::vector<NodeId> orchestrators, Duration timeout)
      : env_(env), leader_(std::move(orchestrators)), timeout_(timeout) {}

  // Blocks. Starts the saga `operation` with `input`, and returns its outcome, or FATE_OPEN after
  // the timeout. With `in_haste`, cancels the saga if it is not decided soon.
  wire::Order::Response settle(uint64_t operation, const std::string& input, bool in_haste);
  void ask_first(NodeId orchestrator) { leader_.presume_server(orchestrator); }

 private:
  Env& env_;
  calls::PresumedLeader leader_;
  Duration timeout_;
};

class SagaClient final : public Client {
 public:
  SagaClient(Env& env, std::vector<NodeId> orchestrators, Duration timeout)
      : customer_(env, std::move(orchestrators), timeout) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }
  void ask_first(NodeId server, uint64_t) override { customer_.ask_first(server); }

 private:
  Customer customer_;
};

}  // namespace seedbed::saga
