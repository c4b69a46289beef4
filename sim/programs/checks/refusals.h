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
  struct Refusal {
    Fact fact;               // of the latest time
    bool is_routine = true;  // each time: the processes of a node may differ
    bool is_judged = false;  // the supervisor has said whether it is routine
  };

  const run::Scenario& scenario_;
  std::string unsupported_probe_;
  std::string routine_probe_;
  std::map<NodeId, std::map<std::string, Refusal>> latest_;  // by call
};

}  // namespace seedbed::programs
