// Course: what a saga's records say of it, read as its sources define it, and without the code that
// writes them: a mistake there must not be made here as well.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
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

  const std::vector<Step>& steps() const { return plan->definition.steps(); }
  // Whether there is a record of it.
  bool has(uint32_t step) const { return step < kinds.size() && kinds[step] != Kind{}; }
  bool is(uint32_t step, Kind kind) const { return step < kinds.size() && kinds[step] == kind; }
  bool is_done(uint32_t step) const;
  // It may have happened, and is not taken back.
  bool may_stand(uint32_t step) const;
  bool past_pivot() const;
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
