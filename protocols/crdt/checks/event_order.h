// Checks that compare the replicas' vector clocks with the true happened-before relation.
#pragma once

#include <memory>
#include <utility>

#include "protocols/crdt/checks/happened_before.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

// For any two updates, the vector clocks decide exactly whether one happened before the other.
// Evaluates pairs of updates.
class ClocksTellOrder final : public Checker {
 public:
  explicit ClocksTellOrder(
      std::shared_ptr<HappenedBefore> order = std::make_shared<HappenedBefore>())
      : Checker("ClocksTellOrder"), order_(std::move(order)) {}
  EventKinds interests() const override { return HappenedBefore::interests(); }
  void on_event(const TraceEvent& event) override;

 private:
  void judge(const HappenedBefore::Update& first, const HappenedBefore::Update& second);

  std::shared_ptr<HappenedBefore> order_;
};

// A replica that compares two updates reports a conflict exactly if they are concurrent. Evaluates
// updates, and comparisons.
class ConflictsAreReal final : public Checker {
 public:
  explicit ConflictsAreReal(std::shared_ptr<HappenedBefore> order)
      : Checker("ConflictsAreReal"), order_(std::move(order)) {}
  EventKinds interests() const override { return HappenedBefore::interests(); }
  void on_event(const TraceEvent& event) override;

 private:
  std::shared_ptr<HappenedBefore> order_;
};

}  // namespace seedbed::crdt
