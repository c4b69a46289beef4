// seedbed compare: the same seeds through several scenarios, beside each other.
#include <fmt/format.h>

#include <memory>

#include "sim/core/check.h"
#include "sim/explore/measure.h"
#include "sim/explore/sweep_axis.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/run/compare_costs.h"
#include "tools/cli/run/compare_sweep.h"
#include "tools/cli/run/compare_tables.h"

namespace seedbed {
namespace {

int compare(const CompareArguments& arguments, const Context& context) {
  if (arguments.save_costs || arguments.check_costs) return compare_costs(arguments, context);
  if (arguments.scenarios.empty()) throw ConfigError("SCENARIO is required");
  const SeedRange seeds = seeds_to_compare(arguments.seeds.value_or("100"));
  if (!arguments.sweeps.empty() || !arguments.measures.empty() || arguments.plot) {
    return compare_sweep(arguments, seeds, context);
  }
  std::vector<Selection> selections;
  for (const std::string& wanted : arguments.scenarios) {
    selections.push_back(select(context, arguments.selection, wanted));
  }
  const InterruptGuard guard;
  std::vector<Compared> all;
  for (const Selection& selection : selections) {
    const std::string& name = selection.scenario.name;
    const auto show = [&](uint64_t runs) {
      if (!context.terminal.moving_progress) return;
      fmt::print(stderr, "\r{}: {} of {} runs\x1b[K", name, runs, seeds.count);
    };
    all.push_back({.name = name,
                   .measures = measure(selection.scenario, {.first_seed = seeds.first,
                                                            .count = seeds.count,
                                                            .interrupted = interrupted,
                                                            .progress = show})});
  }
  if (context.terminal.moving_progress) fmt::print(stderr, "\r\x1b[K");
  for (const Compared& one : all) warn_if_cut_off(one, context.program.name);
  if (arguments.json) {
    Json json = Json::array();
    for (const Compared& one : all) json.push_back(comparison_json(one));
    fmt::print("{}", dump(json));
  } else {
    fmt::print("{}", comparison_tables(all));
  }
  ExitCode code = kExitExpected;
  std::fflush(stdout);
  for (const Compared& one : all) judge_verdicts(one, context.program.name, code);
  return interrupted() ? kExitInterrupted : code;
}

void add_cost_options(CLI::App& verb, CompareArguments& arguments) {
  start_group(verb, "Costs");
  CLI::Option* const save =
      verb.add_option("--save-costs", arguments.save_costs,
                      "Write a table of messages, bytes, syncs, latency, idle traffic and stored "
                      "bytes. Without SCENARIO, renew that table")
          ->type_name("FILE");
  CLI::Option* const check =
      verb.add_option("--check-costs", arguments.check_costs,
                      "Run the scenarios and seeds of that table, and fail if a cost has risen")
          ->type_name("FILE")
          ->excludes(save);
  verb.add_option("--tolerance", arguments.tolerance_percent,
                  "By how many percent a cost may rise, beyond what other seeds would do [10]")
      ->type_name("PERCENT")
      ->needs(check);
  for (const char* const other : {"--sweep", "--measure", "--plot"})
    verb.get_option(other)->excludes(save)->excludes(check);
}

}  // namespace

SeedRange seeds_to_compare(const std::string& text) {
  const SeedRange seeds = parse_seeds(text);
  if (seeds.count == 0) throw ConfigError(fmt::format("--seeds {}: an empty range", text));
  return seeds;
}

void add_compare(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<CompareArguments>();
  CLI::App& verb =
      add_verb(app, "compare", "Measure several scenarios or settings with the same seeds",
               "  seedbed compare bank/locks bank/raft_cas bank/counters\n"
               "  seedbed compare two_phase_commit/coordinator_lost "
               "two_phase_commit/coordinator_group_lost --seeds 1..500\n"
               "  seedbed compare raft/calm --sweep network.latency_mean_us=1ms..9ms:2ms \\\n"
               "    --sweep servers=3,5 --measure p99:put --measure messages --plot raft.svg\n"
               "  seedbed compare raft/calm raft/crashes --save-costs costs.json\n"
               "  seedbed compare --check-costs costs.json");
  verb.add_option("SCENARIO", arguments->scenarios,
                  "Scenario files, or names from `seedbed list scenarios`");
  start_group(verb, "Measurement");
  verb.add_option("--seeds", arguments->seeds,
                  "Run the seeds 1 to N, or A to B [100; for costs, 20]")
      ->type_name("N|A..B");
  verb.add_option("--sweep", arguments->sweeps,
                  fmt::format("Vary a field of the scenario over a list (servers=3,5,7) or a range "
                              "(0..50; 0..50:10 in steps of 10; 1..64:x2 by doubling). a,b=1/2,3/4 "
                              "varies two fields together. Several sweeps form a grid of at most "
                              "{} points, and the first is the x axis",
                              kMaxSweepPoints))
      ->type_name("PATH=VALUES")
      ->allow_extra_args(false);
  verb.add_option("--measure", arguments->measures,
                  "Add a column to the table and a panel to the plot; may be repeated. Of "
                  "operations, optionally with :FUNCTION as in p99:get: p50, p99 or another "
                  "percentile of latency, warm-p50, warm-p99, throughput, ok, messages. Of runs: "
                  "served, served-in-faults, stale-reads, lost-writes, busiest-server, "
                  "message-types, verdict:NAME, broken:CHECK. Of spans: span:NAME, p99-span:NAME, "
                  "longest-span:NAME. Of probes: probe:NAME (per run), probe:NAME/FUNCTION (per "
                  "successful operation), share:NAME/FUNCTION (in percent) [p50, p99, ok]")
      ->type_name("WHAT")
      ->allow_extra_args(false);
  start_group(verb, "Scenario");
  arguments->selection.add_to(verb);
  start_group(verb, "Output");
  verb.add_flag("--json", arguments->json, "Print the results as one JSON array");
  CLI::Option* plot =
      verb.add_option("--plot", arguments->plot,
                      "Write a plot of the measures. Without --sweep, the scenarios are the x axis")
          ->type_name("FILE.svg");
  verb.add_option("--title", arguments->title, "The title of the plot")
      ->type_name("TEXT")
      ->needs(plot);
  verb.add_option("--x-label", arguments->x_label,
                  "The label of the x axis [the field of the first sweep]")
      ->type_name("TEXT")
      ->needs(plot);
  add_cost_options(verb, *arguments);
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return compare(*arguments, context); }; });
}

}  // namespace seedbed
