// LatencySamples: operations that run alone after the clients' work, so that their latency owes
// nothing to conflicts or to a backlog. Further samples may then run at once on different keys. The
// check Responsive judges both kinds.
//
//   for (;;) { samples.await_turn(client); perform_one_operation(); }  // a client that is done
//   samples.take(setup, healed_at);                                    // the run
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/core/scheduler.h"
#include "sim/core/wait.h"
#include "sim/history/operation.h"
#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

class LatencySamples {
 public:
  explicit LatencySamples(Scheduler* scheduler) : scheduler_(*scheduler), changed_(*scheduler) {}

  // Blocks until `client` is to perform an operation. Its previous one has ended.
  void await_turn(NodeId client);
  // Blocks until no other client's sample uses a key of `sample`.
  void await_keys(NodeId client, const Operation& sample);

  // Blocks. Waits until the system should have recovered, and lets the clients take turns. It does
  // nothing while one of them still works, and ends each kind of sample after limits.progress_ms.
  void take(const Setup& setup, Time healed_at);

 private:
  // All three block. Those that return false have met an operation that did not end in time.
  bool take_alone(const run::Scenario& data, const std::vector<NodeId>& clients);
  void take_concurrently(const run::Scenario& data, const std::vector<NodeId>& clients);
  bool give_turn(const std::vector<NodeId>& clients, Duration timeout);

  Scheduler& scheduler_;
  Signal changed_;
  std::set<NodeId> idle_;                    // the clients that wait for a turn
  std::map<std::string, NodeId> key_users_;  // of the samples that are running
};

}  // namespace seedbed
