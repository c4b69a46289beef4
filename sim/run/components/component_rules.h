// What the `component` blocks of a scenario must satisfy, apart from the rules of their protocols.
#pragma once

#include <optional>

#include "sim/run/scenario.h"

namespace seedbed {

// The first mistake in names, placements or uses; nothing if there is none, or no component.
std::optional<Objection> objection_to_components(const Scenario& scenario);

}  // namespace seedbed
