// CalvinClient: encodes an operation as a procedure and submits it to a server of its home
// partition. After a timeout the client tries another replica. Retries are safe, because servers
// execute a request only once, even if it is logged twice.
#pragma once

#include "protocols/calvin/layout.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::calvin {

class CalvinClient final : public Client {
 public:
  // `timeout` applies to each server. One attempt tries up to three servers.
  CalvinClient(Env& env, Layout layout, Duration timeout);

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }
  void ask_first(NodeId server, uint64_t operation) override;

 private:
  Env& env_;
  Layout layout_;
  Duration timeout_;
  size_t replica_;  // the replica to try first
};

}  // namespace seedbed::calvin
