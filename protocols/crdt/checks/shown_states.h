// ShownStates: the visible state of each replica, rebuilt from its Shown probes. The checks share
// one instance (sim/check/shared_views.h).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/parts/clocks/version_vector.h"
#include "sim/core/event.h"

namespace seedbed::crdt {

struct ShownState {
  clocks::VersionVector seen;
  // By key. Objects that have their initial value are left out.
  std::map<std::string, std::string, std::less<>> values;

  std::string value(const std::string& key) const;
};

class ShownStates {
 public:
  static EventKinds interests() { return EventKinds(EventKind::kProbe, EventKind::kStart); }
  // Idempotent, so every check may pass the same event.
  void follow(const TraceEvent& event);
  // The state report of the last event, or nullptr if that event was not a report.
  const wire::Shown* latest() const { return latest_; }
  const std::map<NodeId, ShownState>& all() const { return states_; }
  const ShownState& of(NodeId replica) const;

 private:
  std::map<NodeId, ShownState> states_;
  const wire::Shown* latest_ = nullptr;  // lives as long as the event
  EventIndex last_ = kNoEvent;
};

}  // namespace seedbed::crdt
