// Generated ids in names: in a key of Redis, or as the member of a JSON object. A name has "*" for
// each part with a digit from the start, but a random id may consist of letters alone.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

// Both outcomes are of the same requests in the same order. Adds a label for each place at which
// they have different names.
void learn_random_names(const Outcome& one, const Outcome& other, std::set<std::string>& labels);

// Both outcomes, with "*" at such a place in each name that only one of them has.
std::pair<Outcome, Outcome> without_random_names(Outcome one, Outcome other,
                                                 const std::set<std::string>& labels);

}  // namespace seedbed::examples
