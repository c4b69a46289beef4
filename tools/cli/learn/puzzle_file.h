// Reads the files of exercises/puzzles, in the order of their names. Both functions throw
// ConfigError.
#pragma once

#include <string>

#include "sim/play/puzzle.pb.h"
#include "tools/cli/common/context.h"

namespace seedbed::learn {

play::Puzzles read_puzzles(const Context& context);
play::Puzzle read_puzzle(const Context& context, const std::string& name);

}  // namespace seedbed::learn
