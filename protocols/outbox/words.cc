#include "protocols/outbox/words.h"

#include <fmt/format.h>

#include <optional>

#include "protocols/outbox/outbox.pb.h"
#include "protocols/outbox/states.h"
#include "protocols/parts/idempotent/words.h"
#include "protocols/parts/storage/written.h"
#include "sim/check/payload.h"
#include "sim/check/stored_text.h"
#include "sim/core/bytes.h"

namespace seedbed::outbox {
namespace {

std::string in_words(const wire::EventId& id) {
  return fmt::format("c{}.{}", id.client(), id.operation());
}

template <class Rows>
std::string events(const Rows& rows) {
  std::string text;
  for (const auto& row : rows) {
    text += fmt::format("{}{}", text.empty() ? "" : " ", in_words(row.event().id()));
  }
  return text;
}

std::string found(bool is_there, const std::string& value) {
  return is_there ? stored_text(value) : "nothing";
}

// Describes a commit request, with its idempotency key if that is not the client's own.
std::string commit(const wire::Commit::Request& request) {
  const std::optional<idempotent::Command> command = idempotent::decode_command(request.command());
  if (!command) return "";
  return fmt::format("{} {}, idempotency key c{}.{}", in_words(request.event()),
                     idempotent::in_words(*command), command->client, command->sequence);
}

// Describes a log record of the database, the queue or the consumer.
std::string record(std::string_view file, uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  if (file.starts_with(kDatabase)) {
    if (type != kTransaction) return fmt::format("row {} was sent", in.u64());
    const uint32_t client = in.u32();
    const uint64_t operation = in.u64();
    const bool with_row = in.u8() != 0;
    return fmt::format("commits c{}.{} {}, {} a row in the outbox", client, operation,
                       idempotent::command_in_words(in.rest()), with_row ? "with" : "without");
  }
  if (file.starts_with(kQueue) && type == kTaken) return fmt::format("event {} is done", in.u64());
  const bool in_queue = file.starts_with(kQueue);
  const uint64_t number = in_queue ? in.u64() : 0;
  const Event event = read_event(in);
  const std::string name = fmt::format("c{}.{}", event.id.client, event.id.operation);
  return in_queue ? fmt::format("event {} is that of {}", number, name)
                  : fmt::format("the effect of {}", name);
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable) {
    return storage::written(event, [&](uint8_t type, std::string_view payload) {
      return record(event.name, type, payload);
    });
  }
  if (const auto* asked = payload_as<wire::Operate::Request>(event)) {
    return idempotent::command_in_words(asked->command());
  }
  if (const auto* asked = payload_as<wire::Commit::Request>(event)) return commit(*asked);
  if (const auto* done = payload_as<wire::Commit::Response>(event)) {
    return done->executed() ? "done" : "done before";
  }
  if (const auto* get = payload_as<wire::Get::Request>(event)) return get->key();
  if (const auto* get = payload_as<wire::Get::Response>(event)) {
    return found(get->found(), get->value());
  }
  if (const auto* get = payload_as<wire::Select::Request>(event)) return get->key();
  if (const auto* get = payload_as<wire::Select::Response>(event)) {
    return found(get->found(), get->value());
  }
  if (const auto* rows = payload_as<wire::Poll::Response>(event)) return events(rows->rows());
  if (const auto* queue = payload_as<wire::Pull::Response>(event)) {
    return events(queue->deliveries());
  }
  if (const auto* queue = payload_as<wire::Publish::Request>(event)) {
    std::string text;
    for (const wire::Event& one : queue->events()) {
      text += (text.empty() ? "" : " ") + in_words(one.id());
    }
    return text;
  }
  if (const auto* asked = payload_as<wire::Remember::Request>(event)) return asked->key();
  if (const auto* cache = payload_as<wire::Remember::Response>(event)) {
    if (cache->hit()) return found(cache->found(), cache->value());
    return cache->permit() == 0 ? "unknown" : fmt::format("unknown, permit {}", cache->permit());
  }
  if (const auto* fill = payload_as<wire::Fill>(event)) {
    return fmt::format("{}={}, permit {}", fill->key(), found(fill->found(), fill->value()),
                       fill->permit());
  }
  if (const auto* forget = payload_as<wire::Forget>(event)) return forget->key();
  return "";
}

}  // namespace seedbed::outbox
