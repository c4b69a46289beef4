// Course: what a saga's records say of it, read as its sources define it, and without the code that
// writes them: a mistake there must not be made here as well.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/saga/core/plan.h"
#include "protocols/saga/core/records.h"
#include "protocols/saga/definition.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::saga {

// When something became durable, and where.
struct Moment {
  EventIndex event{};
  Time time{};
  NodeId node{};
};
Moment moment_of(const TraceEvent& event);
Fact fact(const Moment& moment, std::string text);

// The saga for the operation with that id, as `invoke` and `return` events have it.
SagaId saga_of_operation(uint64_t operation);

// A record came to stand in the log.
struct Logged {
  Record record;
  Moment moment;
};

struct Course {
  PlanPtr plan;  // without steps, if the log has none that can be read
  std::string input;
  std::array<Kind, Definition::kMostSteps> kinds{};  // of the last record of each step
  bool turned = false;                               // by a failed step, or by TURN
  bool ended = false;
  bool by_hand = false;  // an operator has settled a step
  Moment begun;
  Moment last;
  uint64_t escalated = 0;    // a bit for each step
  uint64_t written_off = 0;  // a bit for each step that was written off after its escalation
  std::string why;           // the reason why it turned

  const std::vector<Step>& steps() const { return plan->definition.steps(); }
  // Whether there is a record of it.
  bool has(uint32_t step) const { return step < kinds.size() && kinds[step] != Kind{}; }
  bool is(uint32_t step, Kind kind) const { return step < kinds.size() && kinds[step] == kind; }
  bool is_done(uint32_t step) const;
  // It may have happened, and is not taken back.
  bool may_stand(uint32_t step) const;
  bool past_pivot() const;
  // Whether the step, or its compensation, was requested and has no outcome yet.
  bool is_pending(uint32_t step) const {
    return is(step, turned ? Kind::kCompStart : Kind::kStepStart);
  }
  bool is_escalated(uint32_t step) const {
    return step < kinds.size() && (escalated >> step & 1) != 0;
  }
  bool is_written_off(uint32_t step) const {
    return step < kinds.size() && (written_off >> step & 1) != 0;
  }
  // The number of the step with that name; steps().size() if there is none.
  uint32_t step_named(std::string_view name) const;
};

class Courses {
 public:
  void take(const Logged& logged);
  // Null if there is no such saga.
  const Course* find(const SagaId& id) const;
  size_t size() const { return courses_.size(); }
  // Sorted at each call.
  std::vector<const std::pair<const SagaId, Course>*> all() const { return courses_.in_order(); }

 private:
  HashMap<SagaId, Course> courses_;
  PlanReader plans_;
};

}  // namespace seedbed::saga
