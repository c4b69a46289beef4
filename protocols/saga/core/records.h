// The records of a saga's log. Whatever is asked of a service stands here first, and whatever it
// has answered before anything follows from it: the log alone says what comes next.
//
//   TAKE_OVER token                an orchestrator leads from here on
//   START saga, input, definition
//   STEP_START step                its service may have been asked for it from now on
//   STEP_DONE step                 | STEP_FAIL step, why: it has not happened, and never will
//   TURN why                       nobody may go on: it was cancelled, or took too long
//   COMP_START step                the step is being taken back, whether it had happened or not
//   COMP_DONE step
//   ESCALATE step                  an operator sees it: its service does not do what it must
//   WRITE_OFF step                 he has settled it by hand
//   END                            nothing follows
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace seedbed::saga {

// A saga, by the client that has asked for it and the client's number of the operation.
struct SagaId {
  uint32_t client = 0;
  uint64_t number = 0;

  auto fields() const { return std::tuple(client, number); }
  auto operator<=>(const SagaId&) const = default;
};
std::string to_string(const SagaId& id);  // "c7.12"
std::optional<SagaId> saga_from(std::string_view text);

enum class Kind : uint8_t {
  kTakeOver = 1,
  kStart,
  kStepStart,
  kStepDone,
  kStepFail,
  kTurn,
  kCompStart,
  kCompDone,
  kEscalate,
  kWriteOff,
  kEnd,
};
std::string_view to_string(Kind kind);  // "STEP_START"

struct Record {
  Kind kind{};
  SagaId saga = {};
  uint32_t step = 0;      // by its place in the definition
  std::string text = {};  // START: the input; STEP_FAIL, TURN: why
  std::string plan = {};  // START: the definition, as bytes
  uint64_t token = 0;     // TAKE_OVER

  bool operator==(const Record&) const = default;
};

std::string encode(const Record& record);  // without its kind
// Nothing if no orchestrator has written it.
std::optional<Record> decode_record(uint8_t kind, std::string_view bytes);

}  // namespace seedbed::saga
