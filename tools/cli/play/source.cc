#include "tools/cli/play/source.h"

#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "sim/core/join.h"
#include "sim/play/tours.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/learn/course.h"
#include "tools/cli/learn/played_exercise.h"
#include "tools/cli/learn/puzzle_file.h"

namespace seedbed::play {
namespace {

bool is_reproducer(const std::string& source, const Context& context) {
  return source.ends_with(kReproducerSuffix) || is_kept(source, context);
}

Reproducer changed_reproducer(const PlayArguments& arguments, const Context& context) {
  const SelectionArguments& changes = arguments.selection;
  if (arguments.seed || changes.command || changes.level || changes.directory)
    throw ConfigError("a reproducer has its own seed and programs: only --mutant and --set apply");
  Reproducer reproducer = read_reproducer(*arguments.source, context);
  set_fields(reproducer.scenario, changes.settings);
  if (changes.mutant) set_mutant(reproducer.scenario, *changes.mutant);
  return reproducer;
}

// The name of a built-in tour takes precedence over that of a file.
std::filesystem::path file_of_tour(const std::string& name, const Context& context) {
  std::set<std::string> names;
  for (const auto& entry :
       std::filesystem::directory_iterator(learn::Course(context).root() / "exercises/tours")) {
    if (entry.path().extension() != ".textproto") continue;
    if (entry.path().stem() == name) return entry.path();
    names.insert(entry.path().stem());
  }
  std::error_code ignored;
  if (std::filesystem::is_regular_file(name, ignored)) return name;
  throw ConfigError(fmt::format("--tour: '{}' is no file, and none of the tours {}", name,
                                join_with(names, ", ")));
}

Opening tour_named(const std::string& name, Runner& runner, const Context& context) {
  const std::filesystem::path file = file_of_tour(name, context);
  const TourLibrary library{
      .scenario = [&](const std::string& named) { return select(context, {}, named).scenario; },
      .puzzles = learn::read_puzzles(context)};
  return open_tour(runner, TourFile(learn::read_text(file), file.native()), library, {});
}

}  // namespace

Opening puzzle_named(const std::string& name, Runner& runner, const Context& context) {
  const Puzzle puzzle = learn::read_puzzle(context, name);
  return open_puzzle(runner, puzzle, learn::read_puzzles(context),
                     select(context, {}, puzzle.scenario()).scenario, {});
}

Opening opening_for(const PlayArguments& arguments, Runner& runner, const Context& context) {
  const OpeningOptions options{.quiet_start = arguments.quiet_start};
  if (arguments.puzzle) return puzzle_named(*arguments.puzzle, runner, context);
  if (arguments.tour) return tour_named(*arguments.tour, runner, context);
  if (!arguments.source) {
    throw ConfigError(
        fmt::format("name a scenario or a puzzle, as in `{} play raft/calm`", context.called));
  }
  std::string source = *arguments.source;
  std::error_code ignored;
  if (exists(std::filesystem::path(source) / learn::kSubmissionFile, ignored)) {
    source = learn::scenario_to_play(source, arguments.stage, context);
  } else if (arguments.stage) {
    throw ConfigError(fmt::format("--stage: '{}' is no folder of `learn start`", source));
  } else if (is_reproducer(source, context)) {
    return open_reproducer(runner, changed_reproducer(arguments, context), options);
  }
  const uint64_t seed = parse_seed(arguments.seed.value_or("1"));
  return open_scenario(runner, select(context, arguments.selection, source).scenario, seed,
                       options);
}

}  // namespace seedbed::play
