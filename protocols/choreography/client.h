// ShopClient: publishes a customer's order on the bus, and polls the monitor until it learns the
// outcome.
#pragma once

#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::choreography {

struct ShopOptions {
  NodeId bus{};
  NodeId monitor{};
  Duration timeout{};  // for one attempt
};

class ShopClient final : public Client {
 public:
  ShopClient(Env& env, const ShopOptions& options) : env_(env), options_(options) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }

 private:
  Env& env_;
  ShopOptions options_;
};

}  // namespace seedbed::choreography
