#include "tools/cli/play/opening.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/run/defaults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/learn/marking.h"
#include "tools/cli/learn/puzzles.h"
#include "tools/cli/play/actions.h"

namespace seedbed::play {
namespace {

// The server and the page both keep every event.
constexpr int64_t kMaxPlayedEvents = 2'000'000;

void require_playable(const Scenario& scenario) {
  if (scenario.data.real_time())
    throw ConfigError("play cannot rewind a run in real time: remove real_time from the scenario");
  if (subject_of(scenario).has_own_io || has_setup_phase(scenario.data)) {
    throw ConfigError(
        "play takes built-in systems and nodes on stdin, but no real servers and no set-up: "
        "`run --html` and `replay --html` write the page of such a run");
  }
}

// Replaces the script by the faults that fire within the scenario's own bounds, so that lifting the
// bounds afterwards lets no further one through. Without `script`, the seed draws the faults.
void prepare(Reproducer& reproducer, const run::Script* script, Runner& runner) {
  require_playable(reproducer.scenario);
  run::Scenario& data = reproducer.scenario.data;
  data.set_show_state(true);
  data.mutable_limits()->set_events(
      std::min<int64_t>(VALUE_OR_DEFAULT(data.limits(), events), kMaxPlayedEvents));
  const RunResult result =
      runner.run(reproducer.scenario, reproducer.seed, {.script = script, .log_choices = true});
  if (result.events >= kMaxPlayedEvents) {
    throw ConfigError(fmt::format(
        "play takes runs of up to {} events: lower workload.operations or faults.end_ms",
        kMaxPlayedEvents));
  }
  for (const std::string& line : result.stale)
    fmt::print(stderr, "warning: this line does not fire, and is left out: {}\n", line);
  reproducer.script = runner.script();
  const Setup setup = make_setup(reproducer.scenario);
  const int64_t tolerated_ms = reproducer.scenario.protocol->survives(setup).clock_error / 1ms;
  run::Bounds& bounds = *data.mutable_faults()->mutable_bounds();
  bounds.set_servers_down(static_cast<int32_t>(setup.servers.size()));
  if (bounds.has_clock_error_ms() || tolerated_ms < kMaxSkewMs)
    bounds.set_clock_error_ms(std::max(bounds.clock_error_ms(), kMaxSkewMs));
}

Reproducer from_scenario(const Selection& selection, uint64_t seed, Runner& runner) {
  Reproducer reproducer{.scenario = resolve(selection.scenario, seed), .seed = seed};
  prepare(reproducer, nullptr, runner);
  return reproducer;
}

bool is_reproducer(const std::string& source, const Context& context) {
  return source.ends_with(kReproducerSuffix) || is_kept(source, context);
}

Reproducer from_reproducer(const PlayArguments& arguments, Runner& runner, const Context& context) {
  const SelectionArguments& changes = arguments.selection;
  if (arguments.seed || changes.command || changes.level || changes.directory)
    throw ConfigError("a reproducer has its own seed and programs: only --mutant and --set apply");
  const Reproducer stored = read_reproducer(*arguments.source, context);
  Reproducer reproducer{.scenario = stored.scenario, .seed = stored.seed};
  set_fields(reproducer.scenario, changes.settings);
  if (changes.mutant) set_mutant(reproducer.scenario, *changes.mutant);
  prepare(reproducer, &stored.script, runner);
  return reproducer;
}

// Builds the learner's node, and returns the file of the stage's scenario.
std::string scenario_of_exercise(const PlayArguments& arguments, const Context& context) {
  const learn::Course course(context);
  const learn::Attempt attempt = course.open(*arguments.source);
  if (!attempt.has_program())
    throw ConfigError(fmt::format("the exercise '{}' has no node to play with", attempt.name));
  std::vector<std::string> stages;
  for (const learn::Part& part : attempt.exercise.part()) stages.push_back(part.name());
  const std::string stage = arguments.stage.value_or(stages.empty() ? "" : stages.front());
  if (std::ranges::count(stages, stage) == 0)
    throw ConfigError(unknown_name("stage", stage, stages, "see the exercise's README.md"));
  if (const std::optional<learn::Mark> failure = learn::build_failure(course, attempt, {})) {
    fmt::print(stderr, "{}", failure->explanation());
    throw ConfigError(fmt::format("{}: {}", attempt.source().string(), failure->message()));
  }
  return attempt.folder / learn::scenario_file(stage);
}

Opening from_puzzle(const std::string& name, Runner& runner, const Context& context) {
  const learn::Puzzle puzzle = learn::find_puzzle(learn::Course(context), name);
  SelectionArguments changes{.settings = {puzzle.set().begin(), puzzle.set().end()}};
  if (!puzzle.mutant().empty()) changes.mutant = puzzle.mutant();
  return {from_scenario(select(context, changes, puzzle.scenario()), puzzle.seed(), runner),
          puzzle};
}

}  // namespace

Opening opening_for(const PlayArguments& arguments, Runner& runner, const Context& context) {
  if (arguments.puzzle) return from_puzzle(*arguments.puzzle, runner, context);
  if (!arguments.source) {
    throw ConfigError(
        fmt::format("name a scenario or a puzzle, as in `{} play raft/calm`", context.called));
  }
  std::string source = *arguments.source;
  std::error_code ignored;
  if (exists(std::filesystem::path(source) / learn::kSubmissionFile, ignored)) {
    source = scenario_of_exercise(arguments, context);
  } else if (arguments.stage) {
    throw ConfigError(fmt::format("--stage: '{}' is no folder of `learn start`", source));
  } else if (is_reproducer(source, context)) {
    return {from_reproducer(arguments, runner, context)};
  }
  const uint64_t seed = parse_seed(arguments.seed.value_or("1"));
  return {from_scenario(select(context, arguments.selection, source), seed, runner)};
}

}  // namespace seedbed::play
