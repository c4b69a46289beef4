// Course: the progress of a saga according to its log records, for checks. It shares no logic with
// the orchestrator, so that a bug there is not repeated here.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/shop/definition.h"
#include "protocols/parts/shop/plan.h"
#include "protocols/parts/shop/records.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::saga {

// The event, time and node at which something became durable.
struct Moment {
  EventIndex event{};
  Time time{};
  NodeId node{};
};
Moment moment_of(const TraceEvent& event);
Fact fact(const Moment& moment, std::string text);

// Returns the saga of a client's operation. `operation` is the id in its `invoke` and `return`
// events.
SagaId saga_of_operation(uint64_t operation);

// A log record, and the moment at which it became durable.
struct Logged {
  Record record;
  Moment moment;
};

struct Course {
  PlanPtr plan;  // has no steps if the logged definition is invalid
  std::string input;
  std::array<Kind, Definition::kMostSteps> kinds{};  // the kind of each step's last record
  bool turned = false;                               // aborted, by STEP_FAIL or TURN
  bool ended = false;
  bool by_hand = false;  // an operator has written off a step
  Moment begun;
  Moment last;
  uint64_t escalated = 0;    // a bit for each step
  uint64_t written_off = 0;  // a bit for each step that was written off after its escalation
  std::string why;           // the reason for the abort

  const std::vector<Step>& steps() const { return plan->definition.steps(); }
  // True if the log has a record of `step`.
  bool has(uint32_t step) const { return step < kinds.size() && kinds[step] != Kind{}; }
  bool is(uint32_t step, Kind kind) const { return step < kinds.size() && kinds[step] == kind; }
  bool is_done(uint32_t step) const;
  // True if `step` has taken effect, or may have, and is not yet compensated.
  bool may_stand(uint32_t step) const;
  bool past_pivot() const;
  // True if `step`, or its compensation, was requested and has no outcome yet.
  bool is_pending(uint32_t step) const {
    return is(step, turned ? Kind::kCompStart : Kind::kStepStart);
  }
  bool is_escalated(uint32_t step) const {
    return step < kinds.size() && (escalated >> step & 1) != 0;
  }
  bool is_written_off(uint32_t step) const {
    return step < kinds.size() && (written_off >> step & 1) != 0;
  }
  // Returns the index of the step called `name`, or steps().size() if there is none.
  uint32_t step_named(std::string_view name) const;
};

class Courses {
 public:
  void take(const Logged& logged);
  // Returns null if the log has no saga `id`.
  const Course* find(const SagaId& id) const;
  size_t size() const { return courses_.size(); }
  // Returns all sagas, ordered by id. Each call sorts them.
  std::vector<const std::pair<const SagaId, Course>*> all() const { return courses_.in_order(); }

 private:
  HashMap<SagaId, Course> courses_;
  PlanReader plans_;
};

}  // namespace seedbed::saga
