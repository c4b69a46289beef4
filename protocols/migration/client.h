// RaftTargetClient: a router's connection to a `raft` store that is the target of a move. It is
// Raft's own client, after one look at the marker (raft_target.h): whether the store is active, and
// how the source answered this client's last write.
#pragma once

#include <optional>
#include <vector>

#include "protocols/parts/idempotent/store.h"
#include "protocols/raft/client/client.h"

namespace seedbed::migration {

class RaftTargetClient final : public Client {
 public:
  // `env` is that of the store's component.
  RaftTargetClient(Env& env, std::vector<NodeId> servers, Duration timeout);

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }

 private:
  NodeId self_;
  raft::RaftClient client_;
  // Set once the store was seen to be active. Neither that nor the answer changes afterwards.
  std::optional<idempotent::Store::Answer> last_at_source_;
};

}  // namespace seedbed::migration
