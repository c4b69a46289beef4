// HybridLogicalClock: stays close to a node's physical clock, never goes back, and is above every
// timestamp that the node has received (Kulkarni et al., "Logical Physical Clocks", 2014).
//
//   HybridLogicalClock clock([&] { return Timestamp::at(env.wall_now()); }, 50ms);
//   request.clock = clock.now();
//   clock.update(response.clock);
#pragma once

#include <algorithm>
#include <functional>
#include <utility>

#include "protocols/parts/mvcc/timestamp.h"

namespace seedbed::cockroach {

class HybridLogicalClock {
 public:
  // No two physical clocks of the cluster may differ by more than `max_offset`.
  HybridLogicalClock(std::function<mvcc::Timestamp()> physical, Duration max_offset)
      : physical_(std::move(physical)), max_offset_(max_offset) {}

  // Above every earlier reading and every update.
  mvcc::Timestamp now() { return latest_ = std::max(physical_(), latest_.next()); }
  void update(mvcc::Timestamp remote) { latest_ = std::max(latest_, remote); }
  // Refuses a timestamp which proves that two clocks differ by more than the maximum offset.
  bool update_and_check_max_offset(mvcc::Timestamp remote) {
    if (remote > upper_bound(physical_())) return false;
    update(remote);
    return true;
  }

  // No clock of the cluster was above the result at the instant when this one showed `reading`.
  mvcc::Timestamp upper_bound(mvcc::Timestamp reading) const {
    return {.wall = (reading + max_offset_).wall, .logical = mvcc::Timestamp::kLastLogical};
  }

 private:
  std::function<mvcc::Timestamp()> physical_;
  Duration max_offset_;
  mvcc::Timestamp latest_;
};

}  // namespace seedbed::cockroach
