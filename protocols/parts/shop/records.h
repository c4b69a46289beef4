// The records of the saga log. A request is logged before it is sent, and an answer before it is
// acted on, so the log alone determines the next step.
//
//   TAKE_OVER token                a new orchestrator leads
//   START saga, input, definition
//   STEP_START step                the step may have been requested from now on
//   STEP_DONE step                 the step was executed
//   STEP_FAIL step, why            the step was refused, which aborts the saga
//   TURN why                       the saga is aborted, by a cancellation or a timeout
//   COMP_START step                the step is being compensated, whether it was executed or not
//   COMP_DONE step                 the step was compensated
//   ESCALATE step                  a request that must succeed was reported to an operator
//   WRITE_OFF step                 the operator has resolved that request manually
//   END                            the saga's last record
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace seedbed::saga {

// Identifies a saga by its client and that client's operation number.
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
  uint32_t step = 0;      // index in the definition
  std::string text = {};  // START: the input; STEP_FAIL, TURN: the reason
  std::string plan = {};  // START: the definition, as bytes
  uint64_t token = 0;     // TAKE_OVER

  bool operator==(const Record&) const = default;
};

std::string encode(const Record& record);  // without its kind
// Returns nothing if `kind` is unknown or `bytes` is malformed.
std::optional<Record> decode_record(uint8_t kind, std::string_view bytes);

}  // namespace seedbed::saga
