#include "protocols/cockroach/server/server.h"

#include <utility>

#include "protocols/cockroach/server/replica.h"
#include "sim/core/codec.h"

namespace seedbed::cockroach {

Server::Server(Env& env, Settings settings)
    : node_(env, std::move(settings)),
      host_(env, node_.settings.layout,
            [this](Env& own, const ranges::Descriptor& range, std::string_view child) {
              return make_replica(own, range, child);
            }),
      gateway_(node_) {}

void Server::start() {
  host_.start_first_ranges();
  gateway_.run();
}

std::unique_ptr<Process> Server::make_replica(Env& env, const ranges::Descriptor& range,
                                              std::string_view child) {
  RangeState state(range, node_.settings.rules);
  Child first;
  const bool is_sound =
      child.empty() || (Codec::decode_into(child, first) && state.restore(first.state));
  INVARIANT(is_sound, "the first state of range {} is malformed", range.id);
  auto start_child = [this, is_started = false](const Child& right) mutable {
    if (!std::exchange(is_started, true)) host_.start(right.range, Codec::encode(right));
  };
  return std::make_unique<Replica>(env, node_, state, first.lease, start_child);
}

}  // namespace seedbed::cockroach
