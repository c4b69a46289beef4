// Keeps a recorded run under the supervisor's level and rules that it was made with. The text of an
// older release does not mention them, so the loader gives it today's defaults.
#pragma once

#include <string>

#include "sim/run/scenario.h"

namespace seedbed {

// Takes back those defaults from a scenario that was parsed from a reproducer or a store.
void keep_recorded_rules(Scenario& recorded);

// Gives `present`, which was loaded from its file, the rules of `recorded`.
void copy_rules(const Scenario& recorded, Scenario& present);

// The scenario's text as releases without a choice of rules have written it.
std::string text_without_rules(const Scenario& scenario);

}  // namespace seedbed
