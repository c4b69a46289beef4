#include "protocols/parts/mover/routing_cache.h"

#include <utility>

#include "protocols/parts/mover/mover.pb.h"

namespace seedbed::mover {

RoutingCache::RoutingCache(Env& env, std::vector<NodeId> members)
    : env_(env), members_(std::move(members)), refreshes_(number(env.self())) {}

bool RoutingCache::refresh() {
  constexpr Duration kTimeout = 200ms;
  const uint64_t before = epoch();
  wire::GetRouting::Request request;
  request.set_known_epoch(before);
  const NodeId member = members_[refreshes_++ % members_.size()];
  const auto answer =
      env_.call_adaptive<wire::GetRouting>(member, std::move(request), {.least = kTimeout});
  if (answer && answer->epoch() > epoch()) {
    if (auto fetched = Routing::from_bytes(answer->routing())) routing_ = std::move(fetched);
  }
  return epoch() > before;
}

}  // namespace seedbed::mover
