// LatestWriteWins: "the last writer" of a register is the one who really wrote last. Time stamps
// come from the replicas' clocks, so of two concurrent writes an earlier one wins if its clock is
// far enough ahead: CRDT-W5. That replicas go by those stamps is a matter of AsHistorySays.
//
// That is the excuse only if one of the two clocks involved could be wrong when it was read.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "protocols/crdt/checks/true_history.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

// Evaluates the registers that replicas show.
class LatestWriteWins final : public Checker {
 public:
  // `clocks_differ`: the replicas' clocks have offsets or drift from the start of the run.
  LatestWriteWins(std::shared_ptr<TrueHistory> history, bool clocks_differ)
      : Checker("LatestWriteWins"), history_(std::move(history)), clocks_differ_(clocks_differ) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kFaultBegin);
  }
  void on_event(const TraceEvent& event) override;

 private:
  void lost(const TraceEvent& event, const Deed& winner, const Deed& later);
  bool clock_was_disturbed(NodeId replica, EventIndex before) const;

  std::shared_ptr<TrueHistory> history_;
  bool clocks_differ_;
  std::map<NodeId, EventIndex> disturbed_;  // the first fault of each replica's clock
};

}  // namespace seedbed::crdt
