#include "sim/driver/cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/driver/examples/trials.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/os/process/host/run_status.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/exec_scenario.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

// The searches that are left share the time equally. If seeds follow, those get half of it.
std::chrono::milliseconds time_for_search(const CampaignOptions& options, size_t scenario,
                                          std::chrono::milliseconds spent) {
  const std::vector<Scenario>& all = options.scenarios;
  const auto whole = *options.time / (std::ranges::all_of(all, has_only_examples) ? 1 : 2);
  return (whole - spent) /
         std::count_if(all.begin() + static_cast<ptrdiff_t>(scenario), all.end(), has_examples);
}

std::chrono::milliseconds milliseconds_since(std::chrono::steady_clock::time_point begin) {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begin);
}

// A search that has failed, or was interrupted, is kept only for its findings.
void store_searches(const ExampleSearches& searches, Store& store, CampaignResult& result) {
  try {
    for (const auto& [scenario, search] : searches) {
      if (!search.finding().empty() || (search.failure().empty() && !result.interrupted))
        store_example_search(search, scenario, store);
    }
  } catch (const StoreError& error) {
    result.store_failure = error.what();
  }
}

}  // namespace

KeptResult Cycle::replay(const StoredReproducer& kept, const KeptOptions& options) {
  const Scenario& scenario = kept.reproducer.scenario;
  if (!has_trial(scenario) && !is_of_exec(scenario))
    return judge_kept(runner(), kept, options, context_);
  runner_.reset();
  return is_of_exec(scenario) ? judge_kept_command(kept, options, context_)
                              : judge_kept_trial(kept, options, context_);
}

CampaignResult Cycle::hunt(CampaignOptions options, bool shows_progress) {
  runner_.reset();  // each worker needs the fixed address of a runner's stacks for its own
  const std::unique_ptr<ProgressDisplay> progress = context_.make_display();
  options.interrupted = context_.interrupted;
  options.revision = context_.revision;
  options.progress = [&, own = options.progress](const CampaignResult& so_far) {
    if (own) own(so_far);
    if (shows_progress) progress->show(so_far, options.time);
  };
  return run_campaign(options);
}

ExampleSearches Cycle::search_all_examples(const CampaignOptions& options, const ExampleStep& step,
                                           HuntControls& controls,
                                           const std::function<void(std::string_view)>& show) {
  const auto begin = std::chrono::steady_clock::now();
  ExampleSearches searches;
  for (size_t i = 0; i < options.scenarios.size() && !context_.interrupted(); ++i) {
    const Scenario& scenario = options.scenarios[i];
    if (!has_examples(scenario) || !(has_only_examples(scenario) || controls.gets_seeds(i)))
      continue;
    // An endless hunt begins at a random seed, and a search has nothing to gain from that.
    ExampleSearchOptions given{.seed = options.seeds < kEndlessSeeds ? options.first_seed : 1,
                               .run_timeout = options.run_timeout,
                               .fail_fast = options.fail_fast || options.until_bug};
    if (options.time) given.time = time_for_search(options, i, milliseconds_since(begin));
    given.show = [&](std::string_view work) { show(fmt::format("{}: {}", scenario.name, work)); };
    given.on_finding = [&](explore::ExampleFinding& found) {
      if (step.keep) found.set_file(step.keep(campaign_finding_of(found, i, given.seed)));
    };
    if (options.store != nullptr) {
      given.store = [&](const explore::ExampleSearch& so_far) {
        try {
          store_example_search(so_far, i, *options.store);
        } catch (const StoreError&) {  // NOLINT(bugprone-empty-catch): store_searches() reports it
        }
        options.store->close();
      };
      options.store->close();  // before the fork
    }
    const explore::ExampleSearch& search = searches[i] = search_examples(scenario, given, context_);
    const bool ends_hunt =
        !search.failure().empty() || (given.fail_fast && !search.finding().empty());
    if (!ends_hunt) continue;
    for (size_t other = 0; other < options.scenarios.size(); ++other) {
      if (controls.gets_seeds(other)) controls.leave_out(other);
    }
    break;
  }
  return searches;
}

Cycle::Hunted Cycle::hunt_with_controls(CampaignOptions options, const ExampleStep& examples,
                                        guest::BlockWatcher* coverage, const RunSource& source) {
  CHECK(!options.scenarios.empty());
  runner_.reset();
  for (const Scenario& scenario : options.scenarios) {
    for (const Gap& gap : futile_faults(scenario))
      context_.warn(fmt::format("{}: {}", scenario.name, to_string(gap)));
  }
  const std::unique_ptr<ProgressDisplay> progress = context_.make_display();
  options.interrupted = context_.interrupted;
  options.revision = context_.revision;
  const bool estimates = !options.time && subject_of(options.scenarios.front()).is_users_code;
  const size_t workers = std::max<size_t>(options.workers, 1);
  const auto begin = std::chrono::steady_clock::now();
  RunStatus status;
  for (Scenario& scenario : options.scenarios) {
    if (subject_of(scenario).has_own_io) own_inputs(scenario).status = &status;
  }
  const auto show_work = [&](std::string_view work) {
    progress->show(fmt::format("{}{}{}", work, status.text().empty() ? "" : ": ", status.text()));
  };
  options.progress = [&, time = options.time](const CampaignResult& so_far) {
    if (estimates) progress->estimate(so_far, workers);
    if (so_far.runs == so_far.runs_before && !status.text().empty())
      return show_work("the first seed");
    progress->show(so_far, time);
  };
  HuntControls controls(options, show_work);
  for (size_t i = 0; i < options.scenarios.size(); ++i) {
    if (has_only_examples(options.scenarios[i])) controls.leave_out(i);
  }
  controls.run_calm_runs();
  const auto begin_of_searches = std::chrono::steady_clock::now();
  ExampleSearches searches;
  // Of the shards of a hunt, the one that runs its first seed twice also searches.
  if (examples.is_wanted && options.first_twice) {
    searches = search_all_examples(options, examples, controls,
                                   [&](std::string_view work) { progress->show(work); });
  }
  const std::chrono::milliseconds searched = milliseconds_since(begin_of_searches);
  CampaignResult result = controls.run_seeds([&](CampaignOptions covered) {
    if (covered.time && !searches.empty())
      covered.time = std::max(*covered.time - searched, *covered.time / 2);
    for (Scenario& scenario : covered.scenarios) own_inputs(scenario).block_watcher = coverage;
    return source(covered);
  });
  controls.run_controls(result);
  result.interrupted |= !searches.empty() && context_.interrupted();
  add_example_searches(searches, options, result);
  if (options.store != nullptr) store_searches(searches, *options.store, result);
  result.elapsed = std::chrono::steady_clock::now() - begin;
  return {std::move(result), controls.records(), std::move(searches)};
}

Cycle::Confirmation Cycle::confirm(const CampaignFinding& finding, const Scenario& scenario,
                                   Comparison comparison) {
  const std::string& text = finding.reproducer.empty() ? finding.recording : finding.reproducer;
  if (finding.guided || !text.empty()) {
    Reproducer known = parse_reproducer(text, "a finding", context_.protocols);
    known.scenario.inputs = scenario.inputs;
    return {std::move(known)};
  }
  RunResult again;
  Reproducer recorded = record(runner(), scenario, finding.seed, context_.revision, &again);
  if (was_starved(again)) return {};  // the host has spoilt the second run, so the first stands
  std::string difference;
  if (recorded.verdict != finding.verdict) {
    difference = "the second ended with " + recorded.verdict;
  } else if (recorded.check != finding.check && finding.check != kRequiredProbe) {
    difference = "in the second, the verdict came from " + recorded.check;
  } else if (comparison == Comparison::kOfWholeRuns && !context_.interrupted()) {
    difference = difference_when_run_again(runner(), scenario, again);
  }
  if (difference.empty()) return {std::move(recorded)};
  return {.difference = std::move(difference)};
}

Shrunk Cycle::shrink(const Reproducer& whole, const ShrinkLimits& limits) {
  ShrinkOptions options{.budget = limits.time.length,
                        .revision = context_.revision,
                        .interrupted = context_.interrupted,
                        .workers = limits.workers,
                        .counts_processor_time = !limits.time.is_stated,
                        .runs = limits.runs};
  if (!limits.file.empty()) {
    options.better = [&](Reproducer best) {
      best.about = whole.about;
      write_reproducer(limits.file, best);
    };
  }
  if (has_trial(whole.scenario)) {
    runner_.reset();
    return shrink_requests(whole, options, context_);
  }
  Shrunk shrunk = seedbed::shrink(runner(), whole, options);
  // The shrinker ran in other processes, so one more run gives the bytes that `replay` compares.
  if (!shrunk.complete || !shrunk.failure.empty() || !subject_of(whole.scenario).is_users_code)
    return shrunk;
  note_output(shrunk.best, seedbed::replay(runner(), shrunk.best));
  if (options.better) options.better(shrunk.best);
  return shrunk;
}

std::string Cycle::keep(const Reproducer& reproducer, const std::filesystem::path& wanted) {
  if (wanted.has_parent_path()) make_record_folder(wanted.parent_path().string());
  std::string path = place_for_reproducer(wanted, reproducer);
  write_reproducer(path, reproducer);
  return path;
}

}  // namespace seedbed
