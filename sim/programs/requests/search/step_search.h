// The search of a visit, step by step. Each step is examined alone, cut short, and then overlapped
// with itself and with the earlier steps that touch the same data.
#pragma once

#include "sim/programs/requests/search/search_state.h"
#include "sim/programs/requests/search/visit.h"

namespace seedbed::examples {

// Blocks.
void search_steps(SearchState& state, Visit visit);

}  // namespace seedbed::examples
