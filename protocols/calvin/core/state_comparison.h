// StateComparison: whether a server has come to the same states as the one that leads its group.
// Whoever leads puts into the log what it holds behind an epoch; all others hold that against their
// own. A procedure that is not pure makes replicas differ, and nothing would ever mend that: who
// differs must stop.
//
//   StateComparison comparison;
//   comparison.told({.epoch = 7, .hash = 0x5eed});     // by the log
//   comparison.holds({.epoch = 7, .hash = 0xdead});    // this server has come to that epoch
//   comparison.differs();                              // true, for good
#pragma once

#include <cstdint>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

class StateComparison {
 public:
  // Both in any order. Epochs of which only one of them is heard are not compared.
  void told(const State& state);
  void holds(const State& state);

  bool differs() const { return differs_; }

 private:
  void compare(const State& state, const FlatMap<Epoch, uint64_t>& others);

  FlatMap<Epoch, uint64_t> own_;   // behind the last epoch that was told
  FlatMap<Epoch, uint64_t> told_;  // to which this server has not come
  bool differs_ = false;
};

}  // namespace seedbed::calvin
