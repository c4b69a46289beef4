// Loads a scenario from its text, or from a Compose file.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/run/scenario.h"
#include "tools/cli/common/context.h"

namespace seedbed {

struct LoadedScenario {
  Scenario scenario;
  // The file and line of a field, such as "role[1].command".
  std::function<std::string(std::string_view field)> place_of;
};

// `place` is how messages call the file. Prints warnings to stderr, and throws ConfigError.
LoadedScenario load_scenario_file(const ScenarioFile& file, const std::string& place,
                                  const Context& context);
// The same for a Compose file. Defined with the optional parts, in tools/cli/compose/files.cc.
LoadedScenario load_compose_scenario(const ScenarioFile& file, const Context& context);

}  // namespace seedbed
