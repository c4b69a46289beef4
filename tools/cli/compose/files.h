// What the command line does with Compose files. Both functions print warnings to stderr, and throw
// ConfigError.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/scenario_source.h"

namespace seedbed {

LoadedScenario load_compose_scenario(const ScenarioFile& file, const Context& context);

struct ComposeArguments {
  std::vector<std::string> files;
  bool json = false;
};

// Implements `seedbed compose`. Returns the exit code.
int print_compose_project(const ComposeArguments& arguments, const Context& context);

}  // namespace seedbed
