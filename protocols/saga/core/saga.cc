#include "protocols/saga/core/saga.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "sim/core/codec.h"
#include "sim/core/join.h"

namespace seedbed::saga {
namespace {

// True if a step in `state` has taken effect, or may have, and is not yet compensated.
bool may_stand(StepState state) {
  return state == StepState::kBegun || state == StepState::kDone || state == StepState::kUndoing;
}

bool all_done(const Saga& saga, const std::vector<uint32_t>& steps) {
  return std::all_of(steps.begin(), steps.end(),
                     [&](uint32_t step) { return saga.state(step) == StepState::kDone; });
}

bool may_begin(const Saga& saga, uint32_t step) {
  return saga.state(step) == StepState::kIdle &&
         all_done(saga, saga.definition().steps()[step].after);
}

bool may_be_taken_back(const Saga& saga, uint32_t step, const Rules& rules) {
  const StepState state = saga.state(step);
  if (state != StepState::kBegun && state != StepState::kDone) return false;
  if (!rules.takes_back(state == StepState::kDone)) return false;
  for (uint32_t other = 0; other < saga.definition().steps().size(); ++other) {
    if (!may_stand(saga.state(other))) continue;
    const bool rests = rules.reverses_order() ? saga.definition().waits_for(other, step)
                                              : saga.definition().waits_for(step, other);
    if (rests) return false;
  }
  return true;
}

}  // namespace

std::vector<Record> next(const SagaId& id, const Saga& saga, const Rules& rules) {
  std::vector<Record> records;
  const Kind kind = saga.back() ? Kind::kCompStart : Kind::kStepStart;
  for (uint32_t step = 0; step < saga.definition().steps().size(); ++step) {
    const bool due = saga.back() ? may_be_taken_back(saga, step, rules) : may_begin(saga, step);
    if (due) records.push_back({.kind = kind, .saga = id, .step = step});
  }
  if (!records.empty()) return records;
  bool waits = false;
  bool took_back = false;
  for (uint32_t step = 0; step < saga.definition().steps().size(); ++step) {
    const StepState state = saga.state(step);
    waits = waits || state == StepState::kUndoing ||
            (state == StepState::kBegun && (!saga.back() || rules.takes_back(false)));
    took_back = took_back || state == StepState::kUndone;
  }
  const bool ends = !saga.back() || rules.ends(took_back);
  if (!waits && ends) records.push_back({.kind = Kind::kEnd, .saga = id});
  return records;
}

bool Saga::past_pivot() const {
  for (uint32_t step = 0; step < steps_.size(); ++step) {
    const StepKind kind = definition().steps()[step].kind;
    if (kind == StepKind::kPivot) return steps_[step] == StepState::kDone;
  }
  for (uint32_t step = 0; step < steps_.size(); ++step) {
    const bool undoable = definition().steps()[step].kind == StepKind::kCompensatable;
    if (undoable && steps_[step] != StepState::kDone) return false;
  }
  return true;
}

bool Saga::at_pivot() const {
  for (uint32_t step = 0; step < steps_.size(); ++step) {
    if (definition().steps()[step].kind != StepKind::kPivot) continue;
    return steps_[step] == StepState::kBegun;
  }
  return false;
}

bool Saga::is_over() const {
  return std::all_of(steps_.begin(), steps_.end(), [&](StepState state) {
    return back_ ? !may_stand(state) : state == StepState::kDone;
  });
}

bool Saga::take(const Record& record) {
  if (record.kind == Kind::kTurn) {
    if (back_) return false;
    back_ = true;
    why_ = record.text;
    return true;
  }
  if (record.step >= steps_.size()) return false;
  StepState& state = steps_[record.step];
  switch (record.kind) {
    case Kind::kStepStart:
      if (back_ || state != StepState::kIdle) return false;
      state = StepState::kBegun;
      return true;
    case Kind::kCompStart:
      if (!back_ || (state != StepState::kBegun && state != StepState::kDone)) return false;
      state = StepState::kUndoing;
      return true;
    case Kind::kEscalate:
      if (!is_open(record.step) || escalated(record.step)) return false;
      escalated_ |= uint64_t{1} << record.step;
      return true;
    default: return take_answer(record, state);
  }
}

bool Saga::take_answer(const Record& record, StepState& state) {
  const bool undoing = state == StepState::kUndoing;
  switch (record.kind) {
    case Kind::kStepDone:
      if (back_ || state != StepState::kBegun) return false;
      state = StepState::kDone;
      return true;
    case Kind::kStepFail:
      if (back_ || state != StepState::kBegun) return false;
      state = StepState::kFailed;
      back_ = true;
      why_ = record.text;
      return true;
    case Kind::kCompDone:
      if (!undoing) return false;
      state = StepState::kUndone;
      return true;
    case Kind::kWriteOff:
      if (!is_open(record.step)) return false;
      state = undoing ? StepState::kUndone : StepState::kDone;
      by_hand_ = true;
      return true;
    default: return false;
  }
}

// True if the step, or its compensation, was requested and has no answer yet.
bool Saga::is_open(uint32_t step) const {
  return steps_[step] == (back_ ? StepState::kUndoing : StepState::kBegun);
}

void Saga::write(ByteWriter& out) const {
  Codec::write(out, plan_->bytes, input_);
  for (const StepState state : steps_) Codec::write(out, state);
  Codec::write(out, back_, why_, escalated_, by_hand_);
}

Saga Saga::read(ByteReader& in) {
  PlanReader plans;
  return read(in, plans);
}

Saga Saga::read(ByteReader& in, PlanReader& plans) {
  PlanPtr plan = plans.read(in.string_view());
  Saga saga = by(plan != nullptr ? std::move(plan) : plan_of(Definition()), in.string());
  for (StepState& state : saga.steps_) Codec::read(in, state);
  Codec::read(in, saga.back_, saga.why_, saga.escalated_, saga.by_hand_);
  return saga;
}

void Saga::add_fields(const std::string& name, services::FieldList& fields) const {
  static constexpr std::array<std::string_view, 6> kStates{
      "idle", "started", "done", "refused", "being compensated", "compensated"};
  fields.emplace_back(name + " definition", definition().name());
  fields.emplace_back(name + " input", input_);
  fields.emplace_back(name + " aborted", fmt::to_string(back_));
  fields.emplace_back(name + " reason", why_);
  fields.emplace_back(name + " written off", fmt::to_string(by_hand_));
  for (uint32_t number = 0; number < steps_.size(); ++number) {
    const Step& step = definition().steps()[number];
    const auto state = static_cast<size_t>(steps_[number]);
    const std::string prefix = fmt::format("{} step {}", name, number);
    fields.emplace_back(prefix,
                        fmt::format("{} by {}, kind {}, after [{}]", step.name, step.service,
                                    static_cast<int>(step.kind), join_with(step.after, " ")));
    fields.emplace_back(prefix + " state", state < kStates.size() ? kStates[state] : "invalid");
    fields.emplace_back(prefix + " escalated", fmt::to_string(escalated(number)));
  }
}

bool Saga::operator==(const Saga& other) const {
  const bool same_plan = plan_ == other.plan_ || definition() == other.definition();
  return same_plan && input_ == other.input_ && steps_ == other.steps_ && back_ == other.back_ &&
         why_ == other.why_ && escalated_ == other.escalated_ && by_hand_ == other.by_hand_;
}

}  // namespace seedbed::saga
