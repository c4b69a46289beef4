// The check Recovered: after a restart, a server has the state that it had before, field by field.
//
//   spec.checks.push_back(recovery_check());
//
// Servers describe their states with Env::report_state() (sim/world/state_fields.h). A recovered
// state is compared with the last live description of the same node, state and position, if there
// is one. The check runs in scenarios that set check_recovery.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

// `assumes` is CheckSpec::assumes of the result.
CheckSpec recovery_check(std::vector<Assumption> assumes = {});

}  // namespace seedbed
