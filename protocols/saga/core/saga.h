// Saga: how far one saga has come, as a value that is made from the records of the log; and what
// the log says comes next. Pure, so that a recovery finds the same as whoever wrote the log.
//
//   Saga saga(definition, input);
//   for (const Record& record : next(id, saga, rules)) { log.append(record); saga.take(record); }
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "protocols/saga/core/plan.h"
#include "protocols/saga/core/records.h"
#include "protocols/saga/definition.h"
#include "protocols/saga/rules.h"
#include "protocols/services/field_list.h"
#include "sim/core/bytes.h"

namespace seedbed::saga {

enum class StepState : uint8_t {
  kIdle,     // nobody was asked
  kBegun,    // its service was asked: it may have happened, or may yet
  kDone,     //
  kFailed,   // it has not happened, and never will
  kUndoing,  // its service was asked to take it back
  kUndone,   // it has not happened, or is taken back
};

class Saga {
 public:
  Saga() : Saga(Definition(), {}) {}
  Saga(Definition definition, std::string input)
      : Saga(std::move(input), plan_of(std::move(definition)), ByPlan()) {}
  // With a definition that others have too.
  static Saga by(PlanPtr plan, std::string input) {
    return {std::move(input), std::move(plan), ByPlan()};
  }

  // Any record but START and END. False, and nothing changes, if it cannot follow here.
  bool take(const Record& record);

  const Definition& definition() const { return plan_->definition; }
  const std::string& input() const { return input_; }
  StepState state(uint32_t step) const { return steps_[step]; }
  // Whether it has turned back, and why.
  bool back() const { return back_; }
  const std::string& why() const { return why_; }
  // Whether an operator has seen that a step is stuck, or has settled one.
  bool escalated(uint32_t step) const { return (escalated_ >> step & 1) != 0; }
  bool settled_by_hand() const { return by_hand_; }

  // Whether it can only be completed: the pivot is done, or, without one, all that could be taken
  // back.
  bool past_pivot() const;
  // Whether the pivot was asked for, and has not answered: then it may be past it.
  bool at_pivot() const;
  // Whether nothing is left to do, either way.
  bool is_over() const;

  void write(ByteWriter& out) const;
  static Saga read(ByteReader& in);

  // Appends its fields, with names that begin with `name`.
  void add_fields(const std::string& name, services::FieldList& fields) const;
  bool operator==(const Saga& other) const;

 private:
  struct ByPlan {};  // or Saga({}, input) could mean either constructor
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

// What the log says comes next, whoever reads it and whenever: steps that begin, or are taken back;
// or the end. Nothing while services have yet to answer.
std::vector<Record> next(const SagaId& id, const Saga& saga, const Rules& rules);

}  // namespace seedbed::saga
