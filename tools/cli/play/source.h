// Finds what the user wants to play: a scenario, a reproducer, the folder of an exercise, or a
// puzzle.
#pragma once

#include "sim/play/opening.h"
#include "tools/cli/play/verb.h"

namespace seedbed::play {

// Blocks. Throws ConfigError.
Opening opening_for(const PlayArguments& arguments, Runner& runner, const Context& context);

}  // namespace seedbed::play
