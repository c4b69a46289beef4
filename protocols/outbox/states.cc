#include "protocols/outbox/states.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::outbox {
namespace {

void add_events(std::string_view what, const std::map<uint64_t, Event>& events,
                services::FieldList& fields) {
  for (const auto& [number, event] : events) {
    fields.emplace_back(
        fmt::format("{} {}", what, number),
        fmt::format("c{}.{} on {}", event.id.client, event.id.operation, event.key));
  }
}

}  // namespace

Event from_wire(const wire::Event& event) {
  return {.id = {.client = event.id().client(), .operation = event.id().operation()},
          .key = event.key()};
}

void to_wire(const Event& event, wire::Event* message) {
  message->mutable_id()->set_client(event.id.client);
  message->mutable_id()->set_operation(event.id.operation);
  message->set_key(event.key);
}

void write(ByteWriter& out, const Event& event) { WideCodec::write(out, event); }

Event read_event(ByteReader& in) {
  Event event;
  WideCodec::read(in, event);
  return event;
}

std::string encode_transaction(const EventId& cause, bool with_row, std::string_view command) {
  return WideCodec::encode(cause, with_row).append(command);
}

std::optional<DatabaseState::Change> DatabaseState::take(uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  if (type == kSent) {
    rows_.erase(in.u64());
    if (!in.finished()) return std::nullopt;
    return Change();
  }
  EventId cause;
  bool with_row = false;
  WideCodec::read(in, cause, with_row);
  const std::optional<idempotent::Command> command = idempotent::decode_command(in.rest());
  if (type != kTransaction || !in.finished() || !command) return std::nullopt;
  ++last_;
  Change change{.outcome = store_.apply(*command), .committed = std::nullopt};
  const bool changed =
      change.outcome.executed && change.outcome.status == idempotent::Status::kDone;
  if (!changed) return change;
  change.committed = cause;
  change.key = command->key;
  if (with_row) rows_[last_] = {.id = cause, .key = command->key};
  return change;
}

services::FieldList DatabaseState::fields() const {
  services::FieldList fields;
  for (const auto& [key, value] : store_.values())
    fields.emplace_back("the value of " + key, value);
  for (const auto& [client, answer] : store_.answers()) {
    fields.emplace_back(fmt::format("the last answer to c{}", client),
                        fmt::format("status {} for operation {}", static_cast<int>(answer.status),
                                    answer.sequence));
  }
  fields.emplace_back("the last transaction", fmt::to_string(last_));
  add_events("outbox row", rows_, fields);
  return fields;
}

bool DatabaseState::operator==(const DatabaseState& other) const {
  const auto same_answer = [](const auto& a, const auto& b) {
    return a.first == b.first && a.second.sequence == b.second.sequence &&
           a.second.status == b.second.status;
  };
  const auto& answers = store_.answers();
  const auto& others = other.store_.answers();
  return last_ == other.last_ && rows_ == other.rows_ && store_.values() == other.store_.values() &&
         std::equal(answers.begin(), answers.end(), others.begin(), others.end(), same_answer);
}

std::string DatabaseState::bytes() const { return WideCodec::encode(last_, store_.data(), rows_); }

bool DatabaseState::restore(std::string_view bytes) {
  std::string_view data;
  rows_.clear();
  return WideCodec::decode_into(bytes, last_, data, rows_) && store_.restore(data);
}

std::string encode_published(uint64_t number, const Event& event) {
  return WideCodec::encode(number, event);
}

std::string encode_number(uint64_t number) { return WideCodec::encode(number); }

bool QueueState::take(uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  const uint64_t number = in.u64();
  if (type == kTaken) {
    events_.erase(number);
    return in.finished();
  }
  if (type != kPublished || number != last_ + 1) return false;
  last_ = number;
  events_[number] = read_event(in);
  return in.finished();
}

services::FieldList QueueState::fields() const {
  services::FieldList fields{{"the last event", fmt::to_string(last_)}};
  add_events("event", events_, fields);
  return fields;
}

std::string QueueState::bytes() const { return WideCodec::encode(last_, events_); }

bool QueueState::restore(std::string_view bytes) {
  events_.clear();
  return WideCodec::decode_into(bytes, last_, events_);
}

std::string encode_effect(const Event& event) { return WideCodec::encode(event); }

bool ConsumerState::take(uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  const Event event = read_event(in);
  if (type != kEffect || !in.finished()) return false;
  ++acted_[event.id];
  ++seen_[event.key];
  return true;
}

services::FieldList ConsumerState::fields() const {
  services::FieldList fields;
  for (const auto& [id, times] : acted_) {
    fields.emplace_back(fmt::format("inbox entry c{}.{}", id.client, id.operation),
                        fmt::to_string(times));
  }
  for (const auto& [key, times] : seen_)
    fields.emplace_back("effects on " + key, fmt::to_string(times));
  return fields;
}

std::string ConsumerState::bytes() const { return WideCodec::encode(acted_, seen_); }

bool ConsumerState::restore(std::string_view bytes) {
  *this = ConsumerState();
  return WideCodec::decode_into(bytes, acted_, seen_);
}

}  // namespace seedbed::outbox
