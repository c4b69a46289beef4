// The two steps of parse_scenario(), for a loader that completes the scenario between them.
#pragma once

#include <span>
#include <string_view>

#include "sim/run/scenario.h"

namespace seedbed {

// Checks only the syntax and the names of fields and protocols.
Scenario parse_unvalidated_scenario(std::string_view text, std::string_view name,
                                    std::string_view place,
                                    std::span<const ProtocolSpec> protocols);

// Adds the implied draws, and validates. Both steps throw ConfigError.
void finish_scenario(Scenario& scenario, std::string_view text, std::string_view place);

}  // namespace seedbed
