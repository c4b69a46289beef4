#include "sim/play/opening.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/play/actions.h"
#include "sim/play/puzzles.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"

namespace seedbed::play {
namespace {

void require_playable(const Scenario& scenario) {
  if (scenario.data.real_time())
    throw ConfigError("play cannot rewind a run in real time: remove real_time from the scenario");
  if (subject_of(scenario).has_own_io || has_setup_phase(scenario.data)) {
    throw ConfigError(
        "play takes built-in systems and nodes on stdin, but no real servers and no set-up: "
        "`run --html` and `replay --html` write the page of such a run");
  }
}

void lift_bounds(Scenario& scenario) {
  const Setup setup = make_setup(scenario);
  const int64_t tolerated_ms = scenario.protocol->survives(setup).clock_error / 1ms;
  run::Bounds& bounds = *scenario.data.mutable_faults()->mutable_bounds();
  bounds.set_servers_down(static_cast<int32_t>(setup.servers.size()));
  if (bounds.has_clock_error_ms() || tolerated_ms < kMaxSkewMs)
    bounds.set_clock_error_ms(std::max(bounds.clock_error_ms(), kMaxSkewMs));
}

// The script gets the faults that fire within the scenario's own bounds, so that lifting the bounds
// afterwards lets no further one through. Without `script`, the seed draws the faults.
Opening prepare(Runner& runner, Reproducer reproducer, const run::Script* script,
                const OpeningOptions& options) {
  require_playable(reproducer.scenario);
  run::Scenario& data = reproducer.scenario.data;
  data.set_show_state(true);
  data.set_show_details(true);
  data.mutable_limits()->set_events(
      std::min<int64_t>(VALUE_OR_DEFAULT(data.limits(), events), options.max_events));
  const RunResult result =
      runner.run(reproducer.scenario, reproducer.seed, {.script = script, .log_choices = true});
  if (std::cmp_greater_equal(result.events, options.max_events)) {
    throw ConfigError(fmt::format(
        "play takes runs of up to {} events: lower workload.operations or faults.end_ms",
        options.max_events));
  }
  reproducer.script = runner.script();
  if (options.quiet_start) set_clients_wait(reproducer, true);
  lift_bounds(reproducer.scenario);
  return {.reproducer = std::move(reproducer), .left_out = result.stale};
}

}  // namespace

Opening open_scenario(Runner& runner, const Scenario& scenario, uint64_t seed,
                      const OpeningOptions& options) {
  return prepare(runner, {.scenario = resolve(scenario, seed), .seed = seed}, nullptr, options);
}

Opening open_reproducer(Runner& runner, const Reproducer& stored, const OpeningOptions& options) {
  return prepare(runner, {.scenario = stored.scenario, .seed = stored.seed}, &stored.script,
                 options);
}

Opening open_puzzle(Runner& runner, const Puzzle& puzzle, const Puzzles& all, Scenario scenario,
                    OpeningOptions options) {
  if (!puzzle.mutant().empty()) set_mutant(scenario, puzzle.mutant());
  set_fields(scenario, std::vector<std::string>(puzzle.set().begin(), puzzle.set().end()));
  options.quiet_start = puzzle.quiet_start();
  Opening opening = open_scenario(runner, scenario, puzzle.seed(), options);
  opening.puzzle = puzzle;
  if (const Puzzle* next = puzzle_after(all, puzzle)) opening.next_puzzles = {*next};
  return opening;
}

}  // namespace seedbed::play
