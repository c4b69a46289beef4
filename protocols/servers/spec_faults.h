// What a scenario says for the faults of applications: stop signals, leaders and commands.
#pragma once

#include <optional>

#include "sim/run/protocol.h"

namespace seedbed::servers {

// The first mistake in those fields.
std::optional<Objection> objection_to_faults(const Setup& setup);

}  // namespace seedbed::servers
