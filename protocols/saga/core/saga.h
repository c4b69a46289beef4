// Saga: the progress of one saga, built from its log records, and next(), which derives the records
// that are due. Both are pure, so recovery reaches the same decisions as the log's writer.
//
// A saga with steps T1..Tn and compensations C1..Cn executes either T1..Tn, or T1..Tj followed by
// Cj..C1 (Garcia-Molina and Salem, "Sagas", SIGMOD 1987, section 1). Here the steps are partially
// ordered, and compensation reverses that order (section 8).
//
//   Saga saga(definition, input);
//   for (const Record& record : next(id, saga, rules)) { log.append(record); saga.take(record); }
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/machine/field_list.h"
#include "protocols/parts/shop/definition.h"
#include "protocols/parts/shop/plan.h"
#include "protocols/parts/shop/records.h"
#include "protocols/saga/rules.h"
#include "sim/core/bytes.h"

namespace seedbed::saga {

enum class StepState : uint8_t {
  kIdle,     // not requested
  kBegun,    // requested: it may have been executed, or may still be
  kDone,     // executed
  kFailed,   // refused: it will never be executed
  kUndoing,  // its compensation was requested
  kUndone,   // compensated, or never executed
};

class Saga {
 public:
  Saga() : Saga(Definition(), {}) {}
  Saga(Definition definition, std::string input)
      : Saga(std::move(input), plan_of(std::move(definition)), ByPlan()) {}
  // Creates a saga that shares `plan` with other sagas.
  static Saga by(PlanPtr plan, std::string input) {
    return {std::move(input), std::move(plan), ByPlan()};
  }

  // Applies a record other than START and END. Returns false and changes nothing if the record is
  // not legal in the current state.
  bool take(const Record& record);

  const Definition& definition() const { return plan_->definition; }
  const std::string& input() const { return input_; }
  StepState state(uint32_t step) const { return steps_[step]; }
  // Whether the saga was aborted, and the reason.
  bool back() const { return back_; }
  const std::string& why() const { return why_; }
  // Whether `step` was escalated to an operator, and whether any step was written off.
  bool escalated(uint32_t step) const { return (escalated_ >> step & 1) != 0; }
  bool settled_by_hand() const { return by_hand_; }

  // True if the saga can no longer be aborted: its pivot is done or, if it has no pivot, all its
  // compensatable steps are.
  bool past_pivot() const;
  // True if the pivot was requested and has no answer yet, so that it may have succeeded.
  bool at_pivot() const;
  // True if the saga is completed or fully compensated.
  bool is_over() const;

  void write(ByteWriter& out) const;
  static Saga read(ByteReader& in);
  // Like read(in), but shares the definition with the previous saga of `plans` if they are equal.
  static Saga read(ByteReader& in, PlanReader& plans);

  // Appends the saga's fields to `fields`, with names that start with `name`.
  void add_fields(const std::string& name, services::FieldList& fields) const;
  bool operator==(const Saga& other) const;

 private:
  struct ByPlan {};  // a tag, without which Saga({}, input) would be ambiguous
  Saga(std::string input, PlanPtr plan, ByPlan /*tag*/)
      : plan_(std::move(plan)), input_(std::move(input)), steps_(definition().steps().size()) {}

  bool take_answer(const Record& record, StepState& state);
  bool is_open(uint32_t step) const;

  PlanPtr plan_;
  std::string input_;
  std::vector<StepState> steps_;
  bool back_ = false;
  std::string why_;
  uint64_t escalated_ = 0;  // a bit for each step
  bool by_hand_ = false;
};

// Returns the records that are due for `saga`: steps to start, compensations to start, or END.
// Returns none while the saga waits for answers. The result depends only on the log, not on the
// time.
std::vector<Record> next(const SagaId& id, const Saga& saga, const Rules& rules);

}  // namespace seedbed::saga
