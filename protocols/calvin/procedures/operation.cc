#include "protocols/calvin/procedures/operation.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <algorithm>

#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/procedures/procedure.h"
#include "sim/core/bytes.h"
#include "sim/core/check.h"
#include "sim/history/history.pb.h"

namespace seedbed::calvin {

std::string encode(const Operation& operation) {
  history::Operation message;
  store(operation, &message);
  ByteWriter out;
  out.string(operation.function);
  out.string(message.SerializeAsString());
  return out.take();
}

Operation decode_operation(std::string_view procedure) {
  ByteReader in(procedure);
  const std::string_view function = in.string_view();
  const std::string_view bytes = in.string_view();
  history::Operation message;
  const bool whole =
      message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) && in.finished();
  INVARIANT(whole, "the log contains a malformed procedure");
  return operation_from(function, message);
}

std::string encode(const Response& answer) {
  history::Operation message;
  store(answer, &message);
  return message.SerializeAsString();
}

Response decode_answer(std::string_view bytes) {
  history::Operation message;
  INVARIANT(message.ParseFromString(std::string(bytes)), "an answer is malformed");
  return response_from(seedbed::Outcome::kOk, message);
}

const std::string& home_key(const Operation& operation) {
  if (!operation.steps.empty()) {
    const auto changes = [](const TransactionStep& step) { return step.changes(); };
    const auto place = std::find_if(operation.steps.begin(), operation.steps.end(), changes);
    return place == operation.steps.end() ? operation.steps.front().key : place->key;
  }
  const bool has_key = !operation.key.empty() || operation.accounts.empty();
  return has_key ? operation.key : operation.accounts.front();
}

std::string name_at(uint32_t client, Partition home) {
  return pinned(fmt::format(FMT_COMPILE("c{}"), client), home);
}

std::string again_key(uint32_t client, Partition home) { return again_key(name_at(client, home)); }

std::string again_key(std::string_view name) { return std::string(kAgain).append(name); }

}  // namespace seedbed::calvin
