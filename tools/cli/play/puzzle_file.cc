#include "tools/cli/play/puzzle_file.h"

#include "sim/play/puzzles.h"
#include "tools/cli/learn/course.h"

namespace seedbed::play {

Puzzles read_puzzles(const Context& context) {
  const std::filesystem::path file = learn::Course(context).root() / "exercises/puzzles.textproto";
  return parse_puzzles(learn::read_text(file), file.native());
}

Puzzle read_puzzle(const Context& context, const std::string& name) {
  return find_puzzle(read_puzzles(context), name, context.called + " learn puzzles");
}

}  // namespace seedbed::play
