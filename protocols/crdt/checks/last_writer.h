// LatestWriteWins: "the last writer" of a register is the one who really wrote last. Time stamps
// come from the replicas' clocks, so of two concurrent writes an earlier one wins if its clock is
// far enough ahead: CRDT-W5. That replicas go by those stamps is a matter of AsHistorySays.
#pragma once

#include <memory>
#include <utility>

#include "protocols/crdt/checks/true_history.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

// Evaluates the registers that replicas show.
class LatestWriteWins final : public Checker {
 public:
  explicit LatestWriteWins(std::shared_ptr<TrueHistory> history)
      : Checker("LatestWriteWins"), history_(std::move(history)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override;

 private:
  void lost(const TraceEvent& event, const Deed& winner, const Deed& later);

  std::shared_ptr<TrueHistory> history_;
};

}  // namespace seedbed::crdt
