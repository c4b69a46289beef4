// The kit for servers. One line stands for a role of clients, a check of their history, the size of
// the workload, limits and faults. nodes/python/seedbed_kit.py is the clients' program.
//
//   options { kit { adapter: "python3 adapter.py" workload: "register" } }
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed::programs {

// Replaces options.kit and faults.defaults by ordinary fields, before `scenario` is validated. A
// field that is set keeps its value. Of `settings`, the arguments of --set, it applies those on
// which its own fields depend; the caller applies them again. Returns the kinds of the default
// faults. Throws ConfigError, which begins with `place`.
std::vector<std::string> expand_server_kit(Scenario& scenario,
                                           std::span<const std::string> settings,
                                           std::string_view place);

}  // namespace seedbed::programs
