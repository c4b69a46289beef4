// The two steps of parse_scenario(), for a loader that completes the scenario between them.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "sim/run/draw.h"
#include "sim/run/scenario.h"

namespace seedbed {

// Paths of fields that lie in no list, such as "faults.dose" or "options.data.file_system".
using FieldPaths = std::set<std::string, std::less<>>;

// Checks only the syntax and the names of fields and protocols. `written` gets the fields that the
// text has, also those whose value is 0, false or an empty list.
Scenario parse_unvalidated_scenario(std::string_view text, std::string_view name,
                                    std::string_view place, std::span<const ProtocolSpec> protocols,
                                    FieldPaths* written = nullptr);

// Adds the implied draws, and validates. `place_of` gets an empty field for the whole file. Both
// steps throw ConfigError.
void finish_scenario(Scenario& scenario, const PlaceOfField& place_of);

// Adds the draws of placeholders and of a varied workload, unless the scenario has them. Throws
// ConfigError, which begins with `place`.
void imply_draws(Scenario& scenario, std::string_view place);

}  // namespace seedbed
