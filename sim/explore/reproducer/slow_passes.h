// The shrinker's first passes for runs of programs, of which it can afford only few. They guess
// from the failing run what it needs, so that one run removes much: first what comes after the
// failure, then whole kinds of choices, then all but a few turns, faults and choices.
//
//   if (shrinker.begin().empty()) shrink_by_guesses(shrinker);
#pragma once

#include "sim/explore/reproducer/shrinker.h"

namespace seedbed {

// Blocks.
void shrink_by_guesses(Shrinker& shrinker);

// Blocks. For a run of which no single choice can go, because each shifts the others: tries each
// choice alone. True if the best run has changed.
bool shrink_to_one_choice(Shrinker& shrinker);

}  // namespace seedbed
