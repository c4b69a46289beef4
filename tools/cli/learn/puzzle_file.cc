#include "tools/cli/learn/puzzle_file.h"

#include <filesystem>
#include <set>

#include "sim/play/puzzles.h"
#include "tools/cli/learn/course.h"

namespace seedbed::learn {

play::Puzzles read_puzzles(const Context& context) {
  std::set<std::filesystem::path> files;
  for (const auto& entry :
       std::filesystem::directory_iterator(Course(context).root() / "exercises/puzzles")) {
    if (entry.path().extension() == ".textproto") files.insert(entry.path());
  }
  play::Puzzles puzzles;
  for (const std::filesystem::path& file : files)
    puzzles.MergeFrom(play::parse_puzzles(read_text(file), file.native()));
  return puzzles;
}

play::Puzzle read_puzzle(const Context& context, const std::string& name) {
  return play::find_puzzle(read_puzzles(context), name, context.called + " learn puzzles");
}

}  // namespace seedbed::learn
