#include "protocols/parts/idempotent/store.h"

#include <utility>

#include "sim/core/codec.h"
#include "sim/core/hash.h"

namespace seedbed::idempotent {

std::string encode(const Command& command) { return WideCodec::encode(command); }

std::optional<Command> decode_command(std::string_view bytes) {
  std::optional<Command> command = WideCodec::decode<Command>(bytes);
  if (command &&
      (command->function < Function::kNothing || command->function > Function::kControl)) {
    return std::nullopt;
  }
  return command;
}

Outcome Store::apply(const Command& command) {
  if (command.function == Function::kNothing || command.function == Function::kControl) return {};
  Answer& last = answers_[command.client];
  if (rules_.answers_from_table && last.sequence == command.sequence) {
    return {.status = last.status, .executed = false};
  }
  if (last.sequence > command.sequence) return {.status = Status::kSuperseded, .executed = false};
  last = {.sequence = command.sequence, .status = execute(command)};
  return {.status = last.status, .executed = true};
}

void Store::install(const std::string& key, const std::optional<std::string>& value) {
  if (value) {
    values_[key] = *value;
  } else {
    values_.erase(key);
  }
}

void Store::adopt(uint64_t client, const Answer& answer) {
  Answer& last = answers_[client];
  if (last.sequence < answer.sequence) last = answer;
}

Status Store::execute(const Command& command) {
  const auto place = values_.find(command.key);
  const bool found = place != values_.end();
  if (command.function == Function::kCas) {
    const bool matches =
        found == command.expected.has_value() && (!found || place->second == *command.expected);
    if (!matches) return Status::kMismatch;
  }
  if (found && !rules_.overwrites) return Status::kDone;
  if (command.function == Function::kDelete) {
    values_.erase(command.key);
  } else if (command.function == Function::kAppend) {
    values_[command.key] += command.value;
  } else {
    values_[command.key] = command.value;
  }
  return Status::kDone;
}

const std::string* Store::value(const std::string& key) const {
  const auto place = values_.find(key);
  return place == values_.end() ? nullptr : &place->second;
}

std::optional<Status> Store::answered(uint64_t client, uint64_t sequence) const {
  const auto place = answers_.find(client);
  if (place == answers_.end() || place->second.sequence != sequence) return std::nullopt;
  return place->second.status;
}

std::string Store::data() const {
  if (rules_.saves_status) return WideCodec::encode(values_, answers_);
  auto answers = answers_;
  for (auto& [client, answer] : answers) answer.status = Status::kDone;
  return WideCodec::encode(values_, answers);
}

uint64_t Store::hash() const { return hash_bytes(data()); }

bool Store::restore(std::string_view data) {
  Store made(rules_);
  if (!WideCodec::decode_into(data, made.values_, made.answers_)) return false;
  *this = std::move(made);
  return true;
}

}  // namespace seedbed::idempotent
