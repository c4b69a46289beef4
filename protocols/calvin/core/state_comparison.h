// StateComparison: detects that a server has diverged from the leader of its group. The leader logs
// the digest of its state after an epoch, and each server compares it with its own. A
// nondeterministic procedure makes replicas diverge and nothing repairs that, so a server that
// differs must stop.
//
//   StateComparison comparison;
//   comparison.told({.epoch = 7, .hash = 0x5eed});     // the leader's digest, from the log
//   comparison.holds({.epoch = 7, .hash = 0xdead});    // this server's digest
//   comparison.differs();                              // true from now on
#pragma once

#include <cstdint>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

class StateComparison {
 public:
  // told() records a state of the leader, and holds() a state of this server, in either order. An
  // epoch is compared only if both are called for it.
  void told(const State& state);
  void holds(const State& state);

  bool differs() const { return differs_; }

 private:
  void compare(const State& state, const FlatMap<Epoch, uint64_t>& others);

  FlatMap<Epoch, uint64_t> own_;     // from the leader's last reported epoch on
  FlatMap<Epoch, uint64_t> leader_;  // for epochs that this server has not completed
  bool differs_ = false;
};

}  // namespace seedbed::calvin
