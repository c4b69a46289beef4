// Reads exercises/puzzles.textproto. Both functions throw ConfigError.
#pragma once

#include <string>

#include "sim/play/puzzle.pb.h"
#include "tools/cli/common/context.h"

namespace seedbed::play {

Puzzles read_puzzles(const Context& context);
Puzzle read_puzzle(const Context& context, const std::string& name);

}  // namespace seedbed::play
