// ToldOnlyNews: no replica is sent an update that it has acknowledged. So replicas that all have
// the same send each other nothing but that, and what a partition costs when it ends is what was
// missed.
#pragma once

#include <utility>

#include "protocols/clocks/version_vector.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"

namespace seedbed::crdt {

// Which updates each process has heard its peers acknowledge.
class Acknowledgements {
 public:
  static EventKinds interests() {
    return EventKinds(EventKind::kSend, EventKind::kReceive, EventKind::kProbe, EventKind::kStart);
  }
  void follow(const TraceEvent& event);
  // What the sender of a message has heard from its receiver.
  const clocks::VersionVector& heard_by_sender(const TraceEvent& send) {
    return heard_[{send.node, send.peer}].version;
  }

 private:
  // What a process has heard that another replica has, under the name that it had then.
  struct Heard {
    uint64_t name = 0;
    clocks::VersionVector version;
  };

  HashMap<std::pair<NodeId, NodeId>, Heard> heard_;  // by receiver and sender
  HashMap<NodeId, bool> listens_;                    // from the moment on that it shows its state
};

// Evaluates gossip.
class ToldOnlyNews final : public Checker {
 public:
  ToldOnlyNews() : Checker("ToldOnlyNews") {}
  EventKinds interests() const override { return Acknowledgements::interests(); }
  void on_event(const TraceEvent& event) override;

 private:
  Acknowledgements acknowledgements_;
};

}  // namespace seedbed::crdt
