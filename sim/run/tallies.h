// Tallies: counts what a run did, from its events alone: operations by outcome, probes by name.
#pragma once

#include <map>
#include <string>

#include "sim/core/event.h"
#include "sim/core/hash_map.h"
#include "sim/run/protocol.h"
#include "sim/run/verdict.h"

namespace seedbed {

class Tallies final : public EventSink {
 public:
  Tallies() = default;
  // Leaves out the operations that servers perform on other components.
  explicit Tallies(const Setup& setup)
      : last_server_(setup.components.empty() ? kWorld : setup.servers.back()) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kInvoke, EventKind::kReturn, EventKind::kReached,
                      EventKind::kAssumption);
  }
  void on_event(const TraceEvent& event) override;

  void reached(std::string_view probe) { ++probes_[probe]; }

  const std::vector<BrokenAssumption>& broken_assumptions() const { return broken_; }
  // Operations without a return are info.
  OperationCounts operations() const;
  // In the order of the protocol's table; probes that are not in it come last, by name.
  Tally probes(const ProtocolSpec& protocol) const;

 private:
  NodeId last_server_ = kWorld;
  uint64_t invoked_ = 0;
  OperationCounts returned_;
  std::vector<BrokenAssumption> broken_;
  HashMap<std::string, uint64_t> probes_;
};

}  // namespace seedbed
