#include "sim/driver/cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/child/host/run_status.h"
#include "sim/core/check.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {

CampaignResult Cycle::hunt(CampaignOptions options, bool shows_progress) {
  runner_.reset();  // each worker needs the fixed address of a runner's stacks for its own
  const std::unique_ptr<ProgressDisplay> progress = context_.make_display();
  options.interrupted = context_.interrupted;
  options.revision = context_.revision;
  if (shows_progress)
    options.progress = [&](const CampaignResult& so_far) { progress->show(so_far, options.time); };
  return run_campaign(options);
}

Cycle::Hunted Cycle::hunt_with_controls(CampaignOptions options, guest::BlockWatcher* coverage,
                                        const RunSource& source) {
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
  HuntControls controls(std::move(options), show_work);
  controls.run_calm_runs();
  CampaignResult result = controls.run_seeds([&](CampaignOptions covered) {
    for (Scenario& scenario : covered.scenarios) own_inputs(scenario).block_watcher = coverage;
    return source(covered);
  });
  controls.run_controls(result);
  result.elapsed = std::chrono::steady_clock::now() - begin;
  return {std::move(result), controls.records()};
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
      keep(best, limits.file);
    };
  }
  Shrunk shrunk = seedbed::shrink(runner(), whole, options);
  // The shrinker ran in other processes, so one more run gives the bytes that `replay` compares.
  if (!shrunk.complete || !shrunk.failure.empty() || !subject_of(whole.scenario).is_users_code)
    return shrunk;
  note_output(shrunk.best, seedbed::replay(runner(), shrunk.best));
  if (options.better) options.better(shrunk.best);
  return shrunk;
}

void Cycle::keep(const Reproducer& reproducer, const std::filesystem::path& file) {
  if (file.has_parent_path()) make_record_folder(file.parent_path().string());
  write_reproducer(file.string(), reproducer);
}

}  // namespace seedbed
