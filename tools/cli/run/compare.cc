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
#include "tools/cli/run/compare_sweep.h"
#include "tools/cli/run/compare_tables.h"

namespace seedbed {
namespace {

int compare(const CompareArguments& arguments, const Context& context) {
  const SeedRange seeds = parse_seeds(arguments.seeds);
  if (seeds.count == 0) {
    throw ConfigError(fmt::format("--seeds {}: an empty range", arguments.seeds));
  }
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
  if (arguments.json) {
    Json json = Json::array();
    for (const Compared& one : all) json.push_back(comparison_json(one));
    fmt::print("{}", dump(json));
  } else {
    fmt::print("{}", comparison_tables(all));
  }
  return interrupted() ? kExitInterrupted : kExitExpected;
}

}  // namespace

void add_compare(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<CompareArguments>();
  CLI::App& verb =
      add_verb(app, "compare", "Measure scenarios beside each other, with the same seeds",
               "  seedbed compare bank/locks bank/raft_cas bank/counters\n"
               "  seedbed compare two_phase_commit/coordinator_lost "
               "two_phase_commit/coordinator_group_lost --seeds 1..500\n"
               "  seedbed compare raft/calm --sweep network.latency_mean_us=1ms..9ms:2ms \\\n"
               "    --sweep servers=3,5 --measure p99:put --measure messages --plot raft.svg");
  verb.add_option("SCENARIO", arguments->scenarios, "Paths, or names of `seedbed list scenarios`")
      ->required();
  verb.add_option("--seeds", arguments->seeds, "How many, or a range such as 1000..1999 [100]")
      ->type_name("N|A..B");
  verb.add_option("--sweep", arguments->sweeps,
                  fmt::format("Vary a field that --set takes: servers=3,5,7, or a range such as "
                              "0..50, 0..50:10 or 1..64:x2. Fields move together as in "
                              "a,b=1/2,3/4. Several sweeps make a grid of at most {} points; the "
                              "first is the x axis",
                              kMaxSweepPoints))
      ->type_name("PATH=VALUES")
      ->allow_extra_args(false);
  verb.add_option("--measure", arguments->measures,
                  "A column of the table and a panel of the plot; may be given several times. "
                  "p50, p99 or any percentile of latency, warm-p50, warm-p99, throughput, ok and "
                  "messages, each also "
                  "with :FUNCTION; served; served-in-faults; stale-reads; lost-writes; "
                  "busiest-server; message-types; verdict:NAME; broken:CHECK; span:NAME; "
                  "p99-span:NAME; longest-span:NAME; probe:NAME per run; "
                  "probe:NAME/FUNCTION per successful "
                  "operation, and share:NAME/FUNCTION in percent [p50, p99, ok]")
      ->type_name("WHAT")
      ->allow_extra_args(false);
  CLI::Option* plot =
      verb.add_option("--plot", arguments->plot,
                      "Draw the measures; without --sweep, the scenarios are the x axis")
          ->type_name("FILE.svg");
  verb.add_option("--title", arguments->title, "The title of the plot")
      ->type_name("TEXT")
      ->needs(plot);
  verb.add_option("--x-label", arguments->x_label, "What the x axis measures [the swept path]")
      ->type_name("TEXT")
      ->needs(plot);
  arguments->selection.add_to(verb);
  verb.add_flag("--json", arguments->json, "One JSON array on stdout");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return compare(*arguments, context); }; });
}

}  // namespace seedbed
