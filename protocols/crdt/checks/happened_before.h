// HappenedBefore: Lamport's happened-before relation between updates, computed from the simulator's
// send and receive events and not from the replicas' clocks. The checks of clocks share one
// instance.
//
//   order.follow(event);
//   order.updates()[5].follows(order.updates()[2]);
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/parts/clocks/version_vector.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

class HappenedBefore {
 public:
  // The causal past of an event. It contains a prefix of each process's updates, so it is stored as
  // one count per process.
  using Past = std::vector<size_t>;
  struct Update {
    size_t position = 0;
    clocks::VersionVector clock;  // as reported by its replica
    Past past;
    Fact fact;
    size_t process = 0;
    size_t ordinal = 0;  // among the updates of that process, from 0

    bool follows(const Update& other) const {
      return other.process < past.size() && other.ordinal < past[other.process];
    }
  };

  static EventKinds interests() {
    return EventKinds(EventKind::kSend, EventKind::kReceive, EventKind::kDrop, EventKind::kProbe,
                      EventKind::kStart);
  }
  // Idempotent, so every check may pass the same event.
  void follow(const TraceEvent& event);

  // All updates, in order of creation.
  const std::vector<Update>& updates() const { return updates_; }
  // For each process that has made updates, their positions.
  const std::vector<std::vector<size_t>>& by_process() const { return by_process_; }
  // Returns the latest update with that dot, or nullptr if there is none.
  const Update* find(const clocks::Dot& dot) const;

 private:
  void take_in_received();

  std::vector<Update> updates_;
  std::map<clocks::Dot, size_t> positions_;
  std::vector<std::vector<size_t>> by_process_;
  std::map<NodeId, size_t> indexes_;  // in by_process_, of the running processes
  std::map<NodeId, Past> processes_;
  std::map<uint64_t, Past> messages_;  // the sender's past, by message id
  // The last message that arrived. It counts as received unless the next event drops it.
  uint64_t received_ = 0;
  NodeId receiver_{};
  EventIndex last_ = kNoEvent;
};

}  // namespace seedbed::crdt
