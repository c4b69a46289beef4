#include "protocols/sharding/shard.h"

#include <optional>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::sharding {

using movable::wire::Manage;

idempotent::Status Shard::State::apply(std::string_view bytes) {
  const std::optional<idempotent::Command> command = idempotent::decode_command(bytes);
  INVARIANT(command.has_value(), "the log of a shard has an entry that is no command");
  return table.apply(*command).status;
}

Shard::Shard(Env& env, raft::GroupOptions group, movable::Ranges owned, const Rules& rules)
    : env_(env),
      rules_(rules),
      machine_(env, std::move(group), State{movable::Table(std::move(owned))}) {}

void Shard::start() {
  env_.serve<wire::Write>([this](NodeId, const auto& request) { return write(request); });
  env_.serve<wire::Read>([this](NodeId, const auto& request) { return read(request); });
  env_.serve<Manage>([this](NodeId, const auto& request) { return manage(request); });
  machine_.run();
}

template <class Response>
Response Shard::respond(bool served) const {
  Response response;
  response.set_served(served);
  if (!served) response.set_leader(number(machine_.presumed_leader()));
  return response;
}

// Ownership is checked when the write is applied, because a fence may be ahead of it in the log.
wire::Write::Response Shard::write(const wire::Write::Request& request) {
  const Result<idempotent::Status> status = machine_.execute(request.command());
  auto response = respond<wire::Write::Response>(static_cast<bool>(status));
  if (status) response.set_status(static_cast<uint32_t>(*status));
  return response;
}

wire::Read::Response Shard::read(const wire::Read::Request& request) {
  const bool leads = rules_.confirms_reads() ? machine_.confirm() : machine_.leads();
  auto response = respond<wire::Read::Response>(leads);
  if (!leads) return response;
  const movable::Table& table = machine_.state().table;
  if (!rules_.answers_read(table.serves(request.key()))) {
    response.set_wrong_shard(true);
  } else if (const std::string* value = table.store().value(request.key())) {
    response.set_value(*value);
  }
  return response;
}

Manage::Response Shard::manage(const Manage::Request& request) {
  const std::optional<movable::Control> control = movable::decode_control(request.control());
  const bool served =
      control && (is_query(control->action)
                      ? machine_.leads()
                      : static_cast<bool>(machine_.execute(encode(command_of(*control)))));
  auto response = respond<Manage::Response>(served);
  if (served) response.set_report(Codec::encode(machine_.state().table.query(*control)));
  return response;
}

}  // namespace seedbed::sharding
