// ToldOnlyNews: no replica is sent an update that it has acknowledged. So converged replicas
// exchange only version vectors, and healing a partition transfers only the missed updates.
#pragma once

#include <memory>
#include <utility>

#include "protocols/parts/clocks/version_vector.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"

namespace seedbed::crdt {

// The acknowledgements that each process has received from its peers. The checks share one
// instance (sim/check/shared_views.h).
class Acknowledgements {
 public:
  static EventKinds interests() {
    return EventKinds(EventKind::kSend, EventKind::kReceive, EventKind::kProbe, EventKind::kStart);
  }
  static bool needs(Topic topic);
  // Idempotent, so every check may pass the same event.
  void follow(const TraceEvent& event);
  // Returns the updates that the receiver of `send` has acknowledged to its sender.
  const clocks::VersionVector& heard_by_sender(const TraceEvent& send) {
    return heard_[{send.node, send.peer}].version;
  }

 private:
  // The updates that a peer has acknowledged, and the peer's name at that time.
  struct Heard {
    uint64_t name = 0;
    clocks::VersionVector version;
  };

  HashMap<std::pair<NodeId, NodeId>, Heard> heard_;  // by receiver and sender
  HashMap<NodeId, bool> listens_;                    // true from a process's first report on
  EventIndex last_ = kNoEvent;
};

// Evaluates gossip.
class ToldOnlyNews final : public Checker {
 public:
  explicit ToldOnlyNews(
      std::shared_ptr<Acknowledgements> acknowledgements = std::make_shared<Acknowledgements>())
      : Checker("ToldOnlyNews"), acknowledgements_(std::move(acknowledgements)) {}
  EventKinds interests() const override { return Acknowledgements::interests(); }
  bool needs(Topic topic) const override { return Acknowledgements::needs(topic); }
  void on_event(const TraceEvent& event) override;

 private:
  std::shared_ptr<Acknowledgements> acknowledgements_;
};

}  // namespace seedbed::crdt
