// Dense runs: the faults of a scenario, several times as often. They favour the bugs that need two
// faults to overlap, or one fault at the right moment, over those that need many operations.
#pragma once

#include <cstdint>

#include "sim/run/rates.h"
#include "sim/run/scenario.h"

namespace seedbed {

// True if the rate is not 0, and protocols must survive its fault however often it strikes.
bool may_raise(const RateSetting& rate);

// The scenario with `factor` times the slots of its doses. The factor is lowered if the scenario
// has hundreds of slots already.
Scenario with_more_slots(Scenario resolved, int32_t factor);

// The scenario with `factor` times the rates that may be raised, up to a quarter.
Scenario with_higher_rates(Scenario resolved, int32_t factor);

// The scenario in which a crash loses most unsynced writes, unless it is to lose none.
Scenario with_more_lost_writes(Scenario resolved);

}  // namespace seedbed
