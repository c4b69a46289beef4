// The shrinker's passes over what a seed has drawn for programs: settings and the workload's shape.
#pragma once

#include "sim/explore/reproducer/shrinker.h"

namespace seedbed {

// Blocks. Tries the usual settings, smaller values, fewer keys, an even pace, and all operations.
// True if the best run has changed.
bool simplify_drawn(Shrinker& shrinker);

}  // namespace seedbed
