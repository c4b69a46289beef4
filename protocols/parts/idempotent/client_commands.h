// Converts between a client's operations and the commands of a Store.
#pragma once

#include <cstdint>

#include "protocols/parts/idempotent/store.h"
#include "sim/core/check.h"
#include "sim/core/ids.h"
#include "sim/history/operation.h"

namespace seedbed::idempotent {

// `write` is a put, an append, a cas or a delete, and `sequence` its number.
inline Command command_of(const Operation& write, NodeId client, uint64_t sequence) {
  Command command{.function = Function::kDelete,
                  .client = number(client),
                  .sequence = sequence,
                  .key = write.key,
                  .value = write.argument,
                  .expected = write.expected};
  if (write.function == kPut) command.function = Function::kPut;
  if (write.function == kAppend) command.function = Function::kAppend;
  if (write.function == kCas) command.function = Function::kCas;
  SEEDBED_CHECK(command.function != Function::kDelete || write.function == kDelete);
  return command;
}

// The reason in a response if the key belongs to another store, or is about to. The outcome is
// unknown all the same: a copy of the request may still be on its way.
inline constexpr std::string_view kKeyMoves = "the key has moved or is moving";

inline Response response_to(Status status) {
  switch (status) {
    case Status::kDone: return Response::done();
    case Status::kMismatch: return Response::mismatch();
    case Status::kWrongStore:
    case Status::kPaused: return Response::info(std::string(kKeyMoves));
    case Status::kSuperseded: break;
  }
  return Response::info("superseded");
}

}  // namespace seedbed::idempotent
