// Puzzles: tasks that a learner solves by injecting faults in `seedbed play`. They are defined in
// exercises/puzzles.
#pragma once

#include "sim/play/puzzle.pb.h"
#include "tools/cli/learn/course.h"

namespace seedbed::learn {

// seedbed learn puzzles. Both return an exit code.
int list_puzzles(const Course& course);
// Prints the task, and that many of the hints.
int show_puzzle(const Course& course, const play::Puzzle& puzzle, int hints);

}  // namespace seedbed::learn
