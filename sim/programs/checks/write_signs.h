// WriteSigns: counts what became of the writes that programs have recorded. The controls of a hunt
// and its evidence rest on these counts.
//
// An operation is a write if a built-in model knows its function as one that leaves data behind.
// Transfers and transactions count only under a `history` that would miss them, because a rollback
// preserves an invariant such as a constant total.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "sim/programs/checks/records_view.h"
#include "sim/run/evidence/run_evidence.h"

namespace seedbed::programs {

class WriteSigns {
 public:
  // `view` must outlive this object, and gets each event first.
  explicit WriteSigns(const RecordsView& view) : view_(view) {}

  static EventKinds with_interests(EventKinds kinds);
  void on_event(const TraceEvent& event);
  // Call it after the last event.
  void add_to(RunEvidence& evidence) const;

 private:
  uint64_t count_cut_off() const;

  const RecordsView& view_;
  Duration origin_{};
  bool has_begun_write_ = false;
  std::set<NodeId> restarted_;     // what such a server writes may only be its recovery
  std::set<std::string> storing_;  // roles
  std::set<NodeId> outside_;       // cut off for good
};

}  // namespace seedbed::programs
