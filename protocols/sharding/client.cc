#include "protocols/sharding/client.h"

#include "protocols/parts/calls/leader_call.h"
#include "protocols/parts/idempotent/client_commands.h"
#include "protocols/parts/mover/managed_store.h"
#include "protocols/sharding/sharding.pb.h"

namespace seedbed::sharding {

Response ShardClient::attempt(const Operation& what, uint64_t operation) {
  if (what.function == kGet) {
    wire::Read::Request request;
    request.set_key(what.key);
    const auto answer =
        calls::call_leader<wire::Read>(env_, leader_, request, mover::kStoreTimeout);
    if (!answer) return Response::info("no answer in time");
    if (answer->wrong_shard()) return idempotent::response_to(idempotent::Status::kWrongStore);
    return answer->has_value() ? Response::found(answer->value()) : Response::absent();
  }
  wire::Write::Request request;
  request.set_command(encode(idempotent::command_of(what, env_.self(), operation)));
  const auto answer = calls::call_leader<wire::Write>(env_, leader_, request, mover::kStoreTimeout);
  if (!answer) return Response::info("no answer in time");
  return idempotent::response_to(static_cast<idempotent::Status>(answer->status()));
}

}  // namespace seedbed::sharding
