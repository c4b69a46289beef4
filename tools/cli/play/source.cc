#include "tools/cli/play/source.h"

#include <fmt/format.h>

#include <filesystem>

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

}  // namespace

Opening opening_for(const PlayArguments& arguments, Runner& runner, const Context& context) {
  const OpeningOptions options{.quiet_start = arguments.quiet_start};
  if (arguments.puzzle) {
    const Puzzle puzzle = learn::read_puzzle(context, *arguments.puzzle);
    return open_puzzle(runner, puzzle, select(context, {}, puzzle.scenario()).scenario, options);
  }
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
