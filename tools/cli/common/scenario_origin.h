// Says in a reproducer how its scenario was selected, so that `regress` can load it again.
//
//   reproducer.origin = origin_of(selection);   // before it is written
#pragma once

#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

// Empty for a built-in protocol.
ScenarioOrigin origin_of(const Selection& selection);

// The part of a request that origin_of() needs. A hunt's store has it only as Selection::options.
LoadRequest request_of_stored_options(std::string_view options);

}  // namespace seedbed
