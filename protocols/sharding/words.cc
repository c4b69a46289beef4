#include "protocols/sharding/words.h"

#include "protocols/parts/idempotent/words.h"
#include "protocols/parts/mover/words.h"
#include "protocols/raft/words.h"
#include "protocols/sharding/sharding.pb.h"
#include "sim/check/payload.h"

namespace seedbed::sharding {
namespace {

std::string status_in_words(idempotent::Status status) {
  switch (status) {
    case idempotent::Status::kDone: return "done";
    case idempotent::Status::kMismatch: return "mismatch";
    case idempotent::Status::kSuperseded: return "superseded";
    case idempotent::Status::kWrongStore: return "wrong shard";
    case idempotent::Status::kPaused: return "writes are paused";
  }
  return "";
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (const auto* write = payload_as<wire::Write::Request>(event)) {
    return idempotent::command_in_words(write->command());
  }
  if (const auto* write = payload_as<wire::Write::Response>(event)) {
    if (!write->served()) return "not the leader";
    return status_in_words(static_cast<idempotent::Status>(write->status()));
  }
  if (const auto* read = payload_as<wire::Read::Request>(event))
    return mover::key_in_words(read->key());
  if (const auto* read = payload_as<wire::Read::Response>(event)) {
    if (!read->served()) return "not the leader";
    if (read->wrong_shard()) return "wrong shard";
    return mover::value_in_words(read->has_value() ? &read->value() : nullptr);
  }
  return raft::content(event);
}

}  // namespace seedbed::sharding
