#include "tools/cli/cycle/cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/replay/byte_comparison.h"
#include "sim/explore/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/scenario_origin.h"

namespace seedbed {

bool can_be_recorded(const CampaignFinding& finding) {
  return finding.verdict == to_string(Verdict::kViolation) ||
         finding.verdict == to_string(Verdict::kLiveness) ||
         finding.verdict == to_string(Verdict::kExpectedWeakness) ||
         finding.verdict == to_string(Verdict::kAssumptionBroken);
}

bool is_worth_shrinking(const CampaignFinding& finding) {
  return can_be_recorded(finding) && finding.check != kCheckerRuns &&
         finding.check != kRequiredProbe && finding.diagnosis.cause != Cause::kHang;
}

std::vector<std::filesystem::path> reproducers_in(const std::filesystem::path& folder,
                                                  SubFolders sub_folders, std::error_code& error) {
  std::vector<std::filesystem::path> files;
  for (std::filesystem::recursive_directory_iterator file(folder, error), end;
       !error && file != end; file.increment(error)) {
    if (sub_folders == SubFolders::kLeftOut) file.disable_recursion_pending();
    if (file->path().extension() == kReproducerSuffix) files.push_back(file->path());
  }
  std::ranges::sort(files);
  return files;
}

void make_record_folder(const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw ConfigError(fmt::format("{}: {}", folder, error.message()));
}

RegressionResult Cycle::replay(const Reproducer& kept, const Scenario& present, uint32_t nearby) {
  RegressionOptions options{.revision = context_.program.revision, .interrupted = interrupted};
  options.nearby = nearby;
  return check_regression(runner(), kept, present, options);
}

CampaignResult Cycle::hunt(CampaignOptions options, bool shows_progress) {
  runner_.reset();  // each worker needs the fixed address of a runner's stacks for its own
  Progress progress(context_.terminal);
  options.interrupted = interrupted;
  if (shows_progress)
    options.progress = [&](const CampaignResult& so_far) { progress.show(so_far, options.time); };
  return run_campaign(options);
}

Cycle::Hunted Cycle::hunt_with_controls(CampaignOptions options,
                                        const std::function<void()>& before_seeds) {
  runner_.reset();
  for (const Scenario& scenario : options.scenarios) {
    for (const Gap& gap : futile_faults(scenario))
      fmt::print(stderr, "{}: warning: {}: {}\n", context_.program.name, scenario.name,
                 to_string(gap));
  }
  Progress progress(context_.terminal);
  options.interrupted = interrupted;
  const bool estimates = !options.time && subject_of(options.scenarios.front()).is_users_code;
  const size_t workers = std::max<size_t>(options.workers, 1);
  options.progress = [&, time = options.time](const CampaignResult& so_far) {
    if (estimates) progress.estimate(so_far, workers);
    progress.show(so_far, time);
  };
  HuntControls controls(std::move(options), [&](std::string_view work) { progress.show(work); });
  controls.run_calm_runs();
  if (before_seeds) before_seeds();
  CampaignResult result = controls.run_seeds();
  controls.run_controls(result);
  return {std::move(result), controls.records()};
}

Cycle::Confirmation Cycle::confirm(const CampaignFinding& finding, const Scenario& scenario,
                                   Comparison comparison) {
  if (finding.guided || !finding.reproducer.empty())
    return {parse_reproducer(finding.reproducer, "a finding", context_.protocols)};
  RunResult again;
  Reproducer recorded = record(runner(), scenario, finding.seed, context_.program.revision, &again);
  if (was_starved(again)) return {};  // the host has spoilt the second run, so the first stands
  std::string difference;
  if (recorded.verdict != finding.verdict) {
    difference = "the second ended with " + recorded.verdict;
  } else if (recorded.check != finding.check && finding.check != kRequiredProbe) {
    difference = "in the second, the verdict came from " + recorded.check;
  } else if (comparison == Comparison::kOfWholeRuns && !interrupted()) {
    difference = difference_when_run_again(runner(), scenario, again);
  }
  if (difference.empty()) return {std::move(recorded)};
  return {.difference = std::move(difference)};
}

Shrunk Cycle::shrink(const Reproducer& whole, const ShrinkLimits& limits) {
  ShrinkOptions options{.budget = limits.time,
                        .revision = context_.program.revision,
                        .interrupted = interrupted,
                        .workers = limits.workers};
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

void Cycle::keep(Reproducer& reproducer, const std::filesystem::path& file,
                 const Selection* origin) {
  if (origin != nullptr) note_origin(reproducer, *origin);
  if (file.has_parent_path()) make_record_folder(file.parent_path().string());
  write_reproducer(file.string(), reproducer);
}

}  // namespace seedbed
