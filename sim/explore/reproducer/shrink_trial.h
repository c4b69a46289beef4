// One run of the shrinker. Every run that it makes begins here.
//
//   if (run_shrink_trial(runner, original, trial_of(candidate)).shows_failure()) ...
#pragma once

#include "sim/explore/reproducer/reproducer.h"
#include "sim/explore/shrink_trial.pb.h"

namespace seedbed {

class VariantRunner;

// A whole run of `candidate`, not observed.
explore::ShrinkTrial trial_of(const Reproducer& candidate);

// Blocks. `original` gives the protocol, its options, and the failure to look for. Observed
// runs of real servers go to `variants`, unless that is null.
explore::ShrinkOutcome run_shrink_trial(Runner& runner, const Reproducer& original,
                                        const explore::ShrinkTrial& trial,
                                        VariantRunner* variants = nullptr);

}  // namespace seedbed
