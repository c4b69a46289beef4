// How likely the failure has become at each moment of a run: the share of fresh futures, with other
// faults and other timing, that show it by the horizon. Moments are sampled coarsely, and then the
// interval with the largest rise is halved again and again.
#pragma once

#include "sim/explore/explain/trials.h"

namespace seedbed {

// Blocks.
explore::Likelihood estimate_likelihood(Trials& trials);

// True if the samples support the claim that the failure can hardly be avoided after the rise, and
// no decisive fault comes later. `faults` may be empty.
bool is_point_of_no_return(const explore::Likelihood& likelihood,
                           const explore::DecisiveFaults& faults, const FailingRun& run);

// The share of the runs that failed; 0 without runs.
inline double failed_share(const explore::FailureCount& count) {
  return count.runs() == 0 ? 0 : static_cast<double>(count.failed()) / count.runs();
}

}  // namespace seedbed
