// The shrinker's passes for every kind of system: delta debugging, the large pieces first.
//
//   while (!shrinker.out_of_time() && shrink_one_round(shrinker)) {}
#pragma once

#include "sim/explore/reproducer/shrinker.h"

namespace seedbed {

// Blocks. Makes each pass once. True if the best run has changed.
bool shrink_one_round(Shrinker& shrinker);
// The same with only those passes whose runs can begin with a snapshot.
bool shrink_lines(Shrinker& shrinker);

}  // namespace seedbed
