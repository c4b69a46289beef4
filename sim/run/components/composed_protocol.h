// The protocol of a scenario with components. It has the checks, mutants and probes of all of them
// under qualified names, so runs, hunts, reports and the shrinker treat it like any other protocol.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

inline constexpr std::string_view kComposedProtocol = "components";  // its name

// The protocols of `components` must outlive the result.
ProtocolSpec compose(std::vector<ComponentSpec> components);

// A node's process that only starts the processes of these components, by their names.
std::unique_ptr<Process> host_components(
    Env& env, std::vector<std::pair<std::string, ProcessFactory>> components);

}  // namespace seedbed
