#include "protocols/parts/mover/managed_store.h"

#include <utility>

#include "protocols/parts/calls/leader_call.h"
#include "protocols/parts/movable/movable.pb.h"
#include "sim/core/codec.h"

namespace seedbed::mover {

void perhaps_stall(Env& env) {
  static constexpr Site kStall("mover.stall", ChoiceClass::kFault);
  if (const uint64_t doublings = env.buggify(kStall, 7)) env.sleep(5ms * (1 << doublings));
}

ManagedTable::ManagedTable(Env& env, std::vector<NodeId> servers)
    : env_(env), leader_(std::move(servers)) {}

std::optional<movable::Report> ManagedTable::send(const movable::Control& control) {
  movable::wire::Manage::Request request;
  request.set_control(Codec::encode(control));
  const auto answer =
      calls::call_leader<movable::wire::Manage>(env_, leader_, request, kStoreTimeout);
  return answer ? Codec::decode<movable::Report>(answer->report()) : std::nullopt;
}

}  // namespace seedbed::mover
