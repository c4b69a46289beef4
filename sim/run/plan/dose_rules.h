// The rules for what a dose aims at: its fields `role`, `peer`, `leader` and `command`.
#pragma once

#include <optional>

#include "sim/run/protocol.h"
#include "sim/run/scenario.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// The first mistake. The roles and the names of the doses' faults have been validated.
std::optional<Objection> objection_to_doses(const run::Scenario& data,
                                            const ProtocolSpec& protocol);

// False if `fault` changes the members of real servers, and no role allows that.
bool fits_roles(const Scenario& scenario, const FaultInfo& fault);

}  // namespace seedbed
