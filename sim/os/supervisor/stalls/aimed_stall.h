// AimedStall: numbers the places that the threads of a node pass, and stalls at one of them.
// AimedPlaces decides what a place is.
//
//   AimedStall stall{.round = 1, .target = 7, .length = 200ms};
//   if (stall.counts_to_target()) stalls.begin(thread, stall.length, "");
#pragma once

#include <cstdint>

#include "sim/core/time.h"

namespace seedbed::guest {

struct AimedStall {
  // Counts a place. True if it is the one at which the thread stalls.
  bool counts_to_target() { return !has_struck() && ++places == target; }
  bool has_struck() const { return target != 0 && places == target; }

  uint64_t round = 0;   // tells it from the earlier aimed stalls of the run
  uint64_t target = 0;  // from 1; with 0, the places are only counted
  Duration length{};
  uint64_t places = 0;
};

}  // namespace seedbed::guest
