// The link from a reproducer of users' programs to the scenario that it was recorded from.
//
//   note_origin(reproducer, selection);                        // before it is written
//   if (auto present = present_scenario(reproducer, context))  // after it was read
//     check_regression(runner, reproducer, *present);
#pragma once

#include <optional>
#include <string>

#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

// Does nothing for a built-in protocol.
void note_origin(Reproducer& reproducer, const Selection& selection);

// The scenario's file as it is now, with the recorded changes. Nothing if the reproducer does not
// say which file and changes those were, if the file is gone, or if it needs secrets that this
// machine lacks. Throws ConfigError if the scenario is invalid or its programs are missing.
std::optional<Scenario> present_scenario(const Reproducer& reproducer, const Context& context);

// A sentence for the user if the reproducer's own scenario is not, or may not be, the present one.
// Otherwise empty.
std::string remark_on_scenario(const Reproducer& reproducer, const Context& context);

}  // namespace seedbed
