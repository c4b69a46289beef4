// What the faults of a run may strike, and how much they may take.
#pragma once

#include "sim/fault/nemesis.h"
#include "sim/fault/tolerance.h"
#include "sim/run/scenario.h"

namespace seedbed {

// What a protocol promises to survive, with the fields that `bounds` sets in their place.
Tolerance with_bounds(Tolerance promised, const run::Bounds& bounds);

Topology topology_of(const Scenario& scenario, const Setup& setup);

}  // namespace seedbed
