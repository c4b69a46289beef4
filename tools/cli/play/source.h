// Finds what the user wants to play: a scenario, a reproducer, the folder of an exercise, a
// puzzle or a tour.
#pragma once

#include "sim/play/opening.h"
#include "tools/cli/play/verb.h"

namespace seedbed::play {

// Both block, and throw ConfigError.
Opening opening_for(const PlayArguments& arguments, Runner& runner, const Context& context);
Opening puzzle_named(const std::string& name, Runner& runner, const Context& context);

}  // namespace seedbed::play
