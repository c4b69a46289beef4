// Refusals: the system calls that the supervisor has refused each node, read from a run's events.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/check/checker.h"
#include "sim/programs/node/breakdown.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

class Refusals {
 public:
  // The scenario of `setup` must outlive this object.
  Refusals(const Setup& setup, const std::string& protocol);

  // Needs the events kStart and kReached.
  void on_event(const TraceEvent& event);
  // The refusals since the last start of `node` that may explain its `breakdown`, the latest
  // first. None explains malformed output. The text of each fact names the call.
  std::vector<Fact> suspects(NodeId node, const Breakdown& breakdown) const;

 private:
  const run::Scenario& scenario_;
  std::string prefix_;  // of the events' names
  std::map<NodeId, std::map<std::string, Fact>> latest_;
};

}  // namespace seedbed::programs
