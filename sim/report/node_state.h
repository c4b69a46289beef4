// NodeStates: what the events of a run prove about each node, up to some moment.
//
//   NodeStates states(nodes, &protocol);
//   for (... event ...) states.on_event(event);
//   states.tell(NodeId{1}, time)
//   // "up since 6.586 s, for the 2nd time", "clock  7.204 s, 12 ppm fast", "raft/log  4,096 bytes"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/replicas/durable_image.h"
#include "sim/core/event.h"
#include "sim/report/operation_words.h"
#include "sim/run/protocol.h"
#include "sim/trace/describe.h"
#include "sim/world/clock.h"

namespace seedbed {

class NodeStates final : public EventSink {
 public:
  // If `protocol` is null, leadership and the nodes' own status reports are omitted.
  NodeStates(std::vector<std::string> nodes, const ProtocolSpec* protocol);

  void on_event(const TraceEvent& event) override;

  struct Fact {
    std::string label;  // "process", "clock", "fault", "disk"
    std::string text;
  };
  // The known state of `node` at `now`, which must not precede the last event.
  std::vector<Fact> tell(NodeId node, Time now) const;
  // The nodes that have started or produced an event.
  std::vector<NodeId> nodes() const;

 private:
  struct Fault {
    std::string name;
    NodeId node{};
    NodeId peer{};
    Time since{};
  };
  struct Running {
    std::string text;
    Time since{};
  };
  struct Node {
    std::optional<Time> started;  // set while the process is running
    std::optional<Time> ended;
    std::optional<Time> paused;
    uint64_t incarnation = 0;
    std::string why;  // why the process ended
    std::optional<bool> leads;
    Time leads_since{};
    std::vector<std::string> said;  // the node's recent status reports
    std::optional<Clock> clock;
    DurableImage disk;
    std::map<uint64_t, Running> running;  // pending operations
    std::string outside;                  // its permanent condition, from kOutside
  };

  void hear(const TraceEvent& event, Node* node);
  std::string process_text(const Node& node) const;

  Describer words_;
  const ProtocolSpec* protocol_;
  OperationWords operations_;
  std::map<NodeId, Node> nodes_;
  std::map<uint64_t, Fault> faults_;  // by index in the fault plan
};

}  // namespace seedbed
