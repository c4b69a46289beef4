// Router: the client of a system whose keys move. It sends each operation to the key's owner by its
// cached routing, and fetches the routing again if that store refuses the key or is silent.
//
// A write keeps its number wherever it is retried, and the stores' answers move with the keys. So
// it is executed at most once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "protocols/parts/mover/core/rules.h"
#include "protocols/parts/mover/routing_cache.h"
#include "sim/workload/client.h"

namespace seedbed::mover {

class Router final : public Client {
 public:
  // Makes the client of one store. It answers idempotent::kKeyMoves for a key that is refused.
  using Connect = std::function<std::unique_ptr<Client>(StoreId store)>;

  Router(Env& env, RoutingCache cache, Connect connect, const Rules& rules);

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }

 private:
  Client& client_of(StoreId store);

  Env& env_;
  RoutingCache cache_;
  Connect connect_;
  Rules rules_;
  std::map<StoreId, std::unique_ptr<Client>> clients_;
};

}  // namespace seedbed::mover
