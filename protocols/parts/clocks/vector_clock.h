// VectorClock: timestamps that decide whether one event of a distributed system happened before
// another.
//
//   VectorClock clock(me);
//   clock.tick();                                 // a local event; its time is clock.now()
//   send(clock.tick());                           // a message carries the time of its send
//   clock.receive(message_clock);                 // the receiver merges it into its clock
//   compare(one, other) == Order::kBefore         // `one` happened before `other`
//
// A process counts its own events, and learns the counts of other processes from messages. An
// absent entry is zero. A restarted process is a new process: it has no state, and its events do
// not causally follow those of its previous incarnation.
//
// Fidge: "Timestamps in Message-Passing Systems That Preserve the Partial Ordering", 1988; Mattern:
// "Virtual Time and Global States of Distributed Systems", 1989.
#pragma once

#include "protocols/parts/clocks/version_vector.h"

namespace seedbed::clocks {

class VectorClock {
 public:
  explicit VectorClock(ReplicaId process) : process_(process) {}

  // Records a local event and returns its timestamp.
  const VersionVector& tick() {
    now_.add(now_.next(process_));
    return now_;
  }
  // Records the receipt of a message with the timestamp `sent`, and returns the new time.
  const VersionVector& receive(const VersionVector& sent) {
    now_.merge(sent);
    return tick();
  }
  const VersionVector& now() const { return now_; }
  ReplicaId process() const { return process_; }

 private:
  ReplicaId process_;
  VersionVector now_;
};

}  // namespace seedbed::clocks
