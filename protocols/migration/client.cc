#include "protocols/migration/client.h"

#include <utility>

#include "protocols/migration/raft_target.h"
#include "protocols/parts/idempotent/client_commands.h"

namespace seedbed::migration {

RaftTargetClient::RaftTargetClient(Env& env, std::vector<NodeId> servers, Duration timeout)
    : self_(env.self()),
      client_(env, std::move(servers), {.timeout = timeout, .reads = raft::wire::READS_LEADER}) {}

Response RaftTargetClient::attempt(const Operation& what, uint64_t operation) {
  using idempotent::Status;
  if (!last_at_source_) {
    Response stored = client_.attempt(Operation::get(std::string(kMarkerKey)), operation);
    if (!stored.ok()) return stored;
    Marker marker = decode_marker(stored.output);
    if (marker.ownership.stage != movable::Stage::kActive) return response_to(Status::kWrongStore);
    last_at_source_ = marker.answers[number(self_)];
  }
  if (what.function == kGet || operation > last_at_source_->sequence) {
    return client_.attempt(what, operation);
  }
  return response_to(operation == last_at_source_->sequence ? last_at_source_->status
                                                            : Status::kSuperseded);
}

}  // namespace seedbed::migration
