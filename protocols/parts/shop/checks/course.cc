#include "protocols/parts/shop/checks/course.h"

#include <algorithm>
#include <utility>

namespace seedbed::saga {

Moment moment_of(const TraceEvent& event) {
  return {.event = event.index, .time = event.time, .node = event.node};
}

Fact fact(const Moment& moment, std::string text) {
  return {.event = moment.event, .time = moment.time, .node = moment.node, .text = std::move(text)};
}

SagaId saga_of_operation(uint64_t operation) {
  constexpr uint64_t kNumbersPerClient = 1'000'000;  // as ClientPlan::first_id counts
  return {.client = static_cast<uint32_t>(operation / kNumbersPerClient),
          .number = operation % kNumbersPerClient};
}

bool Course::is_done(uint32_t step) const { return is(step, Kind::kStepDone); }

bool Course::may_stand(uint32_t step) const {
  return is(step, Kind::kStepStart) || is(step, Kind::kStepDone) || is(step, Kind::kCompStart);
}

bool Course::past_pivot() const {
  bool all = true;
  for (uint32_t step = 0; step < steps().size(); ++step) {
    if (steps()[step].kind == StepKind::kPivot) return is_done(step);
    all = all && (steps()[step].kind == StepKind::kRetriable || is_done(step));
  }
  return all;
}

uint32_t Course::step_named(std::string_view name) const {
  uint32_t step = 0;
  while (step < steps().size() && steps()[step].name != name) ++step;
  return step;
}

void Courses::take(const Logged& logged) {
  const Record& record = logged.record;
  if (record.kind == Kind::kTakeOver) return;
  if (record.kind == Kind::kStart) {
    const auto [place, is_new] = courses_.try_emplace(record.saga);
    if (!is_new) return;
    const PlanPtr plan = plans_.read(record.plan);
    place->second.plan = plan != nullptr ? plan : plan_of(Definition());
    place->second.input = record.text;
    place->second.begun = logged.moment;
  }
  const auto place = courses_.find(record.saga);
  if (place == courses_.end()) return;
  Course& course = place->second;
  course.last = logged.moment;
  const auto note = [&](Kind kind) {
    if (record.step < course.kinds.size()) course.kinds[record.step] = kind;  // no plan has more
  };
  const uint64_t bit = record.step < course.kinds.size() ? uint64_t{1} << record.step : 0;
  if (!course.turned && (record.kind == Kind::kTurn || record.kind == Kind::kStepFail)) {
    course.why = record.text;
  }
  switch (record.kind) {
    case Kind::kStart:
    case Kind::kTakeOver: break;
    case Kind::kEscalate: course.escalated |= bit; break;
    case Kind::kEnd: course.ended = true; break;
    case Kind::kTurn: course.turned = true; break;
    case Kind::kWriteOff:
      course.by_hand = true;
      course.written_off |= course.escalated & bit;
      note(course.turned ? Kind::kCompDone : Kind::kStepDone);
      break;
    case Kind::kStepFail: course.turned = true; [[fallthrough]];
    default: note(record.kind);
  }
}

const Course* Courses::find(const SagaId& id) const {
  const auto place = courses_.find(id);
  return place == courses_.end() ? nullptr : &place->second;
}

}  // namespace seedbed::saga
