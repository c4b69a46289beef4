// Tells a request that changes something that no outcome shows from a POST that only reads.
//
//   sign_of_change(state, trial)   // "changes the file /data/cart.json of api"
#pragma once

#include <string>

#include "sim/programs/requests/search/search_state.h"

namespace seedbed::examples {

// Blocks. `trial` has one tested request, whose method is not safe. Returns a verb phrase about
// that request, or an empty text if nothing says that it changes anything.
std::string sign_of_change(SearchState& state, const Trial& trial);

}  // namespace seedbed::examples
