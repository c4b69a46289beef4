// What `seedbed play` needs of an exercise.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/common/context.h"

namespace seedbed::learn {

// Blocks. Builds the learner's node in `folder`, and returns the file of that stage's scenario, by
// default that of the first. Throws ConfigError.
std::string scenario_to_play(const std::string& folder, const std::optional<std::string>& stage,
                             const Context& context);

}  // namespace seedbed::learn
