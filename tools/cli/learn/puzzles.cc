#include "tools/cli/learn/puzzles.h"

#include <fmt/format.h>

#include "sim/report/text.h"
#include "tools/cli/learn/puzzle_file.h"

namespace seedbed::learn {

int list_puzzles(const Course& course) {
  const play::Puzzles puzzles = read_puzzles(course.context());
  Page page;
  for (const play::Puzzle& puzzle : puzzles.puzzle()) {
    page.hanging(fmt::format("  {:<26}", puzzle.name()),
                 puzzle.title() + (puzzle.warm_up() ? " (warm-up)" : ""));
  }
  page.blank();
  page.verbatim("read:", course.command("puzzles", "NAME"));
  page.verbatim("solve:", course.context().called + " play --puzzle NAME");
  fmt::print("{}", page.take());
  return kExitExpected;
}

int show_puzzle(const Course& course, const play::Puzzle& puzzle, int hints) {
  Page page;
  page.paragraph(0, puzzle.task());
  page.blank();
  for (int i = 0; i < hints; ++i)
    page.hanging(fmt::format("Hint {} of {}: ", i + 1, puzzle.hint_size()), puzzle.hint(i));
  if (hints > 0) page.blank();
  page.verbatim("solve:",
                fmt::format("{} play --puzzle {}", course.context().called, puzzle.name()));
  if (hints < puzzle.hint_size()) {
    page.verbatim(
        "hint:", fmt::format("{} --hints {}", course.command("puzzles", puzzle.name()), hints + 1));
  }
  fmt::print("{}", page.take());
  return kExitExpected;
}

}  // namespace seedbed::learn
