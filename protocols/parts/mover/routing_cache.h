// RoutingCache: the latest routing that this process has fetched from the configuration group.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "protocols/parts/mover/core/config.h"
#include "sim/world/env.h"

namespace seedbed::mover {

class RoutingCache {
 public:
  // `env` is that of the group's component, and `members` are its servers.
  RoutingCache(Env& env, std::vector<NodeId> members);

  // Nothing before the first successful refresh(). Valid until the next one.
  const std::optional<Routing>& routing() const { return routing_; }
  // Blocks. Asks one member, each time another, since any may be down or behind. Returns true if
  // the cache now has a later epoch.
  bool refresh();

 private:
  uint64_t epoch() const { return routing_ ? routing_->epoch : 0; }

  Env& env_;
  std::vector<NodeId> members_;
  size_t refreshes_;
  std::optional<Routing> routing_;
};

}  // namespace seedbed::mover
