// HappenedBefore: between which updates there is a way through processes and messages. Only the
// world knows that: it has seen every message leave and arrive. The checks of clocks share one.
//
//   order.follow(event);
//   order.updates()[5].follows(order.updates()[2]);
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/clocks/version_vector.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

class HappenedBefore {
 public:
  // The updates from which there is a way to here. They are a prefix of the updates of each
  // process, so this is a count for each process.
  using Past = std::vector<size_t>;
  struct Update {
    size_t position = 0;
    clocks::VersionVector clock;  // as its replica says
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
  // The same event again changes nothing.
  void follow(const TraceEvent& event);

  // In the order of their making.
  const std::vector<Update>& updates() const { return updates_; }
  // For each process that has made updates, their positions.
  const std::vector<std::vector<size_t>>& by_process() const { return by_process_; }
  // The latest of that name; nullptr: nobody has made it.
  const Update* find(const clocks::Dot& dot) const;

 private:
  void take_in_received();

  std::vector<Update> updates_;
  std::map<clocks::Dot, size_t> positions_;
  std::vector<std::vector<size_t>> by_process_;
  std::map<NodeId, size_t> indexes_;  // in by_process_, of the running processes
  std::map<NodeId, Past> processes_;
  std::map<uint64_t, Past> messages_;  // as they were sent
  // The last message that arrived: whether anybody listened, the next event tells.
  uint64_t received_ = 0;
  NodeId receiver_{};
  EventIndex last_ = kNoEvent;
};

}  // namespace seedbed::crdt
