// ThreadHold: stalls a thread of a server at one chosen place, instead of at random ones. The nodes
// of a run share it.
//
//   hold.begin({.server = node, .place = 7, .length = 200ms});   // then send a request
//   ...
//   const uint64_t places = hold.end();
#pragma once

#include <cstdint>
#include <optional>

#include "sim/core/event.h"
#include "sim/core/time.h"
#include "sim/os/supervisor/stalls/aimed_stall.h"

namespace seedbed::programs {

class ThreadHold {
 public:
  struct Plan {
    NodeId server{};
    uint64_t place = 0;  // from 1; with 0, the places are only counted
    Duration length{};
  };

  // From now on, numbers the places that the server's threads pass, and stalls at that of `plan`.
  void begin(const Plan& plan);
  // Returns the number of places since begin(). After a stall, no further ones count.
  uint64_t end();
  // True from the moment at which the thread stalls, until the next begin().
  bool has_struck() const { return stall_.has_struck(); }

 private:
  friend class WorldPort;

  // Null unless `node` is the server of the present plan.
  guest::AimedStall* stall_of(NodeId node);

  std::optional<NodeId> server_;  // between begin() and end()
  guest::AimedStall stall_;
};

}  // namespace seedbed::programs
