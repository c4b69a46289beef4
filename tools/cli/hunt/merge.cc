// seedbed merge: the stores of a hunt's shards, reported as one hunt.
#include "sim/explore/campaign/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/files/output_file.h"
#include "sim/explore/campaign/ledger.h"
#include "sim/explore/controls/calm_run.h"
#include "sim/explore/stored_scenario.h"
#include "sim/os/secrets/secrets.h"
#include "sim/report/text.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/clients_only.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/scenario_origin.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/hunt/arguments.h"
#include "tools/cli/hunt/outcome.h"
#include "tools/cli/hunt/record.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {
namespace {

struct MergeArguments {
  std::vector<std::string> stores;
  std::optional<std::string> into;
  HuntArguments outputs;
};

// A pattern such as shards/* also matches the files that SQLite and a hunt keep beside a store.
bool lies_beside_a_store(const std::string& path) {
  for (const std::string_view suffix : {"-wal", "-shm", "-journal", ".lock"}) {
    std::error_code ignored;
    if (path.ends_with(suffix) &&
        std::filesystem::exists(path.substr(0, path.size() - suffix.size()), ignored)) {
      return true;
    }
  }
  return false;
}

StoredHunt read_stores(const std::vector<std::string>& paths, const Context& context) {
  Merger merger;
  std::string first;
  for (size_t i = 0; i < paths.size(); ++i) {
    if (context.terminal.moving_progress && i % 50 == 49) {
      fmt::print(stderr, "\x1b[K[{}/{}] stores\r", i + 1, paths.size());
    }
    if (lies_beside_a_store(paths[i])) continue;
    StoredHunt hunt = read_last_hunt(paths[i]);
    if (hunt.plans.empty()) {
      fmt::print(stderr, "{}: warning: {} holds no hunt\n", context.program.name, paths[i]);
      continue;
    }
    if (const std::string conflict = merger.conflict_with(hunt); !conflict.empty()) {
      throw ConfigError(fmt::format("{} cannot be merged with {}: its last hunt has {}", paths[i],
                                    first, conflict));
    }
    if (first.empty()) first = paths[i];
    merger.add(std::move(hunt));
  }
  if (context.terminal.moving_progress) fmt::print(stderr, "\x1b[K");
  return merger.take();
}

// Without the scenario.
Selection command_line_of(const explore::HuntPlan::Target& target, const Context& context) {
  Selection selection{.program = shell_word(context.command()),
                      .changes = target.changes(),
                      .where = target.where(),
                      .options = target.options(),
                      .file = target.file()};
  if (selection.where.empty()) {  // the store has no plans
    selection.where = shell_word(target.name());
    selection.file = target.name();
    if (!target.mutant().empty()) selection.options = " --mutant " + shell_word(target.mutant());
    if (!target.changes().empty()) selection.options += ' ' + target.changes();
  }
  selection.arguments = selection.where + selection.options;
  selection.request = request_of_stored_options(selection.options);
  return selection;
}

Selection selection_of(const explore::HuntPlan::Target& target, bool clients_only,
                       const Context& context) {
  Selection selection = command_line_of(target, context);
  add_public_text(target.text());
  selection.scenario = parse_stored_scenario(
      target.text(), target.name(), fmt::format("scenario {} in the stores", target.name()),
      context.protocols);
  if (!target.mutant().empty()) set_mutant(selection.scenario, target.mutant());
  if (clients_only) keep_client_checks(selection.scenario);
  return selection;
}

// The smallest range with all seeds that the hunts asked for. A hunt without a range asked for all
// that its stores have.
void set_seeds(const StoredHunt& stored, CampaignOptions& options) {
  SeedSet seeds;
  bool all_kept = false;
  for (const explore::HuntPlan& plan : stored.plans) {
    all_kept = all_kept || plan.seeds() == 0;
    if (plan.seeds() > 0) seeds.add(plan.first_seed(), plan.first_seed() + (plan.seeds() - 1));
  }
  for (size_t i = 0; all_kept && i < stored.kept.size(); ++i) seeds.add(stored.kept[i].seeds);
  if (seeds.empty()) {  // no run has ended yet
    options.first_seed = stored.plans.front().own_first_seed();
    options.seeds = kEndlessSeeds;
    return;
  }
  options.first_seed = seeds.ranges().begin()->first;
  const uint64_t span = seeds.ranges().rbegin()->second - options.first_seed;
  options.seeds = std::max(span, span + 1);
}

// "3, 7..9 and 12 more"
std::string ranges_text(const SeedSet& numbers) {
  constexpr size_t kMaxShown = 8;
  std::vector<std::string> shown;
  uint64_t more = 0;
  for (const auto& [first, last] : numbers.ranges()) {
    if (shown.size() == kMaxShown) {
      more += last - first + 1;
    } else {
      shown.push_back(first == last ? seed_text(first) : fmt::format("{}..{}", first, last));
    }
  }
  return fmt::format("{}{}", join_with(shown, ", "),
                     more == 0 ? "" : fmt::format(" and {} more", count_text(more)));
}

// Adds gaps to the hunt, before those about coverage, and the same as JSON.
void add_shortfalls(const std::vector<Shortfall>& shortfalls, Hunt& hunt) {
  const std::vector<Gap> of_coverage = std::exchange(hunt.result.gaps, {});
  hunt.result.missing.clear();
  const auto add = [&](std::string cause, std::string scenario = {}) {
    hunt.result.add_gap(
        {.kind = Gap::Kind::kNotRun, .scenario = std::move(scenario), .cause = std::move(cause)});
  };
  Json shards = Json::array();
  Json seeds = Json::array();
  for (const Shortfall& lack : shortfalls) {
    for (const SeedSet* numbers : {&lack.absent_shards, &lack.unfinished_shards}) {
      const bool absent = numbers == &lack.absent_shards;
      if (numbers->empty()) continue;
      if (lack.shards == 0) {
        add("a hunt did not come to its end");
        continue;
      }
      add(fmt::format("{} {} of {}: {}", numbers->size() == 1 ? "shard" : "shards",
                      ranges_text(*numbers), lack.shards,
                      absent ? "in none of the stores" : "not finished; the same command goes on"));
      for (const auto& [first, last] : numbers->ranges()) {
        for (uint64_t number = first; number <= last; ++number) {
          shards.push_back({{"shard", number}, {"of", lack.shards}, {"started", !absent}});
        }
      }
    }
    for (const auto& [target, lacking] : lack.seeds) {
      const std::string& name = hunt.selections[target].scenario.name;
      add("seeds not run: " + ranges_text(lacking), name);
      for (const auto& [first, last] : lacking.ranges()) {
        seeds.push_back({{"scenario", name}, {"first_seed", first}, {"last_seed", last}});
      }
    }
  }
  for (const Gap& gap : of_coverage) hunt.result.add_gap(gap);
  hunt.merged = {{"missing_shards", std::move(shards)},
                 {"missing_seeds", std::move(seeds)},
                 {"runs_not_summed", hunt.result.totals().runs_not_summed}};
}

// A scenario that has only example requests runs no seeds, so it lacks none.
std::vector<Shortfall> shortfalls_of_seeds(const StoredHunt& stored, const Hunt& hunt) {
  StoredHunt seeds{.plans = stored.plans, .targets = stored.targets};
  for (size_t i = 0; i < stored.kept.size(); ++i) {
    SeedSet& known = seeds.kept.emplace_back().seeds = stored.kept[i].seeds;
    if (has_only_examples(hunt.options.scenarios[i])) known.add(0, UINT64_MAX);
  }
  return shortfalls_of(seeds);
}

void add_stored_searches(Hunt& hunt) {
  for (size_t i = 0; i < hunt.options.scenarios.size(); ++i) {
    const Scenario& scenario = hunt.options.scenarios[i];
    if (!has_examples(scenario)) continue;
    if (has_only_examples(scenario)) {
      remove_gaps_of(scenario, hunt.result);
      hunt.result.planned -= std::min(hunt.options.seeds, hunt.result.planned);
    }
    if (std::optional<explore::ExampleSearch> search = example_search_in(hunt.options.kept[i])) {
      hunt.searches[i] = std::move(*search);
      continue;
    }
    hunt.result.add_gap({.kind = Gap::Kind::kNotRun,
                         .scenario = scenario.name,
                         .cause = "no store has the search among its example requests, which is "
                                  "the work of the first shard"});
  }
  add_example_searches(hunt.searches, hunt.options, hunt.result);
}

Hunt hunt_of(StoredHunt stored, const Context& context) {
  const explore::HuntPlan& plan = stored.plans.front();
  Hunt hunt;
  hunt.options.explorer = strategy_named(plan.explorer()).value_or(Strategy::kUniform);
  hunt.options.revision = plan.revision();
  for (const explore::HuntPlan::Target& target : stored.targets) {
    hunt.selections.push_back(selection_of(target, plan.clients_only(), context));
    hunt.options.scenarios.push_back(hunt.selections.back().scenario);
  }
  const std::vector<Shortfall> shortfalls = shortfalls_of_seeds(stored, hunt);
  for (Kept& kept : stored.kept) {
    const ControlRecords& records = hunt.controls.emplace_back(control_records_in(kept));
    if (!records.empty() && records.front().outcome() == explore::ControlRecord::FAILED)
      add_calm_failure(records.front(), hunt.controls.size() - 1, kept);
  }
  set_seeds(stored, hunt.options);
  hunt.options.kept = std::move(stored.kept);
  hunt.result = CampaignLedger(hunt.options).close(/*came_to_its_end=*/true);
  for (size_t i = 0; i < hunt.controls.size(); ++i)
    add_gaps_of_controls(hunt.controls[i], hunt.options.scenarios[i], hunt.result);
  add_stored_searches(hunt);
  hunt.result.runs_before = 0;
  if (plan.seeds() == 0) hunt.result.planned = hunt.result.runs;
  add_shortfalls(shortfalls, hunt);
  return hunt;
}

StoredHunt keep_merged(const std::string& path, StoredHunt stored, const Context& context) {
  const auto reproduce = [&](const explore::HuntPlan::Target& target,
                             const CampaignFinding& found) {
    const Selection selection = command_line_of(target, context);
    return found.guided ? extract_command(selection, path) : reproduce_line(selection, found);
  };
  try {
    return merge_into(path, std::move(stored), reproduce);
  } catch (const StoreError& error) {
    throw OutputError(error.what());
  }
}

int merge_stores(const MergeArguments& arguments, const Context& context) {
  HuntOutcome outcome(arguments.outputs);
  StoredHunt stored = read_stores(arguments.stores, context);
  if (stored.plans.empty()) {
    fmt::print(stderr, "{}: error: none of the stores holds a hunt\n", context.program.name);
    return kExitNothing;
  }
  if (arguments.into) stored = keep_merged(*arguments.into, std::move(stored), context);
  Hunt hunt = hunt_of(std::move(stored), context);
  hunt.store = arguments.into.value_or("");
  if (hunt.options.revision != context.program.revision) {
    fmt::print(stderr,
               "{}: warning: the stores are of revision {}, and this program is of {}; a seed may "
               "give another run here\n",
               context.program.name, hunt.options.revision, context.program.revision);
  }
  outcome.require_writable(hunt);
  const InterruptGuard guard;
  return outcome.publish(hunt, context);
}

}  // namespace

void add_merge(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<MergeArguments>();
  CLI::App& verb =
      add_verb(app, "merge", "Combine the results of a hunt that was split with --shard",
               "  seedbed hunt raft/everything --time 1h --shard 1/2 --store 1.sqlite\n"
               "  seedbed hunt raft/everything --time 1h --shard 2/2 --store 2.sqlite\n"
               "  seedbed merge 1.sqlite 2.sqlite --record found --shrink\n"
               "  seedbed merge shards/*.sqlite --into all.sqlite --json");
  verb.add_option("STORE", arguments->stores,
                  "Files written by `hunt --store`. The last hunt of each is used")
      ->required();
  add_output_options(verb, arguments->outputs);
  verb.add_option("--into", arguments->into,
                  "Add the results to this store, and report that store [no store is changed]")
      ->type_name("FILE");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return merge_stores(*arguments, context); }; });
}

}  // namespace seedbed
