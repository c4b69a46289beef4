// Disks: the updates that each replica would recover if it lost power now, read from the durable
// bytes of its disk. The checks share one instance (sim/check/shared_views.h).
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/parts/clocks/version_vector.h"
#include "protocols/parts/storage/invariants_log_view.h"
#include "sim/core/event.h"
#include "sim/core/hash_map.h"

namespace seedbed::crdt {

// True if `event.node` loses its disk with this event.
bool is_wipe(const TraceEvent& event);

class Disks {
 public:
  struct Checkpoint {
    EventIndex event = kNoEvent;  // at which it was last read from the disk
    clocks::VersionVector seen;
    std::vector<std::pair<NodeId, uint64_t>> sessions;  // each client's last request
  };

  static EventKinds interests() {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kFaultBegin);
  }
  // Idempotent, so every check may pass the same event.
  void follow(const TraceEvent& event);

  const clocks::VersionVector& of(NodeId replica) const;
  clocks::VersionVector all() const;  // the join over all replicas
  // The checkpoint of `event.node`, if following `event` read it from the disk; else nullptr.
  const Checkpoint* checkpoint_read_at(const TraceEvent& event) const;
  // True if the replica's disk was wiped after the event `since`, and before `until`.
  bool was_wiped(NodeId replica, EventIndex since, EventIndex until = EventIndex{UINT64_MAX}) const;

 private:
  struct Disk {
    storage::LogView log{"crdt"};
    clocks::VersionVector has;
    std::vector<EventIndex> wipes;
    Checkpoint checkpoint;
  };
  static void read(const TraceEvent& event, Disk* disk);

  HashMap<NodeId, Disk> disks_;
  EventIndex last_ = kNoEvent;
};

}  // namespace seedbed::crdt
