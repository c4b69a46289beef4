// Puzzles: tasks that a learner solves by acting in `play`, and how far a run has come with one.
#pragma once

#include <string_view>
#include <vector>

#include "sim/play/played_run.h"
#include "sim/play/puzzle.pb.h"

namespace seedbed::play {

// Throws ConfigError, whose message calls the text `place`.
Puzzles parse_puzzles(std::string_view text, std::string_view place);

// Throws ConfigError if there is no such puzzle. Its message ends with `listing`, which says where
// the puzzles are listed.
Puzzle find_puzzle(const Puzzles& puzzles, std::string_view name, std::string_view listing);

// The one to offer next: a system's warm-ups come first, then its other puzzles, then the next
// system. Null after the last.
const Puzzle* puzzle_after(const Puzzles& puzzles, const Puzzle& puzzle);

// The events that meet the puzzle's conditions, up to the first condition that the run lacks.
// Throws ConfigError if a condition names a field that its event does not have.
std::vector<EventIndex> conditions_met(const Puzzle& puzzle, const PlayedRun& run);

}  // namespace seedbed::play
