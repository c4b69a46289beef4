#include "sim/driver/crash_search.h"

#include <fmt/format.h>

#include <chrono>

#include "sim/core/check.h"
#include "sim/explore/crash_points.h"
#include "sim/explore/expectation.h"
#include "sim/explore/reproducer/recording.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

std::string describe_point(const CrashPoint& point, const std::string& node) {
  if (point.trigger.by_time()) return fmt::format("a crash of {} after its last operation", node);
  return fmt::format("a crash of {} at its disk operation {}, on {}", node, point.trigger.nth,
                     point.path);
}

// A crash need not show the weakness that the scenario expects, so a pass is always fine.
bool is_surprising(const Scenario& scenario, const RunResult& result) {
  return result.verdict != Verdict::kPass && !is_expected(scenario, result.verdict);
}

// Returns the ending if this is its first run.
CrashEnding* count_ending(CrashSearch& hunt, const Scenario& calm, const RunResult& result) {
  CrashEnding& ending =
      hunt.endings[{std::string(verdict_name(result)),
                    to_string(identity_of(result.reason_check, result.diagnosis))}];
  ending.is_unexpected = is_surprising(calm, result);
  hunt.counts.unexpected += ending.is_unexpected;
  hunt.counts.inconclusive += ending.is_unexpected && result.verdict == Verdict::kInconclusive;
  return ending.runs++ == 0 ? &ending : nullptr;
}

bool goes_on(const CrashSearch& hunt, const CampaignOptions& options) {
  return !options.interrupted() && !(options.fail_fast && hunt.counts.unexpected > 0);
}

// `calm` is the scenario of `seed` without its doses.
void try_points_of_seed(Runner& runner, const Scenario& calm, uint64_t seed,
                        const CampaignOptions& options, CrashSearch& hunt) {
  const auto begin = std::chrono::steady_clock::now() - hunt.counts.elapsed;
  const CrashPoints found = find_crash_points(runner, calm, seed);
  if (is_surprising(calm, found.calm)) {
    if (CrashEnding* const ending = count_ending(hunt, calm, found.calm)) {
      ending->place = fmt::format("seed {}, without any crash", seed);
      ending->first = record(runner, calm, seed, options.revision);
    }
    return;
  }
  hunt.counts.planned += found.points.size();
  for (const CrashPoint& point : found.points) {
    if (point.caller.stack != 0) hunt.stacks.insert(point.caller.stack);
  }
  const std::vector<std::string> names = node_names(calm);
  CrashRuns runs(runner, calm, found);
  for (const CrashPoint& point : found.points) {
    if (!goes_on(hunt, options)) return;
    const std::string& node = names.at(number(point.node));
    const RunResult result = runs.run(point);
    if (hunt.obstacle.empty()) hunt.obstacle = runs.obstacle();
    if (CrashEnding* const ending = count_ending(hunt, calm, result)) {
      ending->place = fmt::format("seed {}, {}", seed, describe_point(point, node));
      ending->first = recording_of(runner, calm, result, options.revision);
    }
    hunt.counts.scenarios.front().add(
        {.ending = ending_of(result.verdict), .gap_signs = result.gap_signs});
    ++hunt.counts.runs;
    ++hunt.points_by_node[node];
    if (point.caller.stack != 0) hunt.struck_stacks.insert(point.caller.stack);
    hunt.counts.elapsed = std::chrono::steady_clock::now() - begin;
    options.progress(hunt.counts);
  }
}

void try_crash_points(Scenario scenario, const CampaignOptions& options, CrashSearch& hunt) {
  scenario.inputs = options.scenarios.front().inputs;
  CampaignResult& counts = hunt.counts;
  const ScenarioTotals& totals = counts.scenarios.emplace_back();
  Runner runner;
  for (uint64_t index = 0; index < options.seeds && goes_on(hunt, options); ++index) {
    const uint64_t seed = options.first_seed + index;
    try_points_of_seed(runner, without_doses(scenario, seed), seed, options, hunt);
  }
  counts.interrupted = options.interrupted();
  counts.came_to_its_end = !counts.interrupted && counts.unexpected == 0;
  if (!counts.came_to_its_end) return;
  // The crashes are this hunt's own, so the scenario's faults need not fire.
  for (Gap& gap :
       gaps_in(scenario.data,
               {.counts = decode_evidence(totals.gap_signs), .faults = {}, .runs = counts.runs})) {
    gap.scenario = scenario.name;
    counts.add_gap(std::move(gap));
  }
}

void add_failed_calm_run(Cycle& cycle, const Scenario& scenario, CrashSearch& hunt) {
  const CampaignFinding& finding = hunt.counts.findings.front();
  CHECK(finding.calm && hunt.endings.empty());
  hunt.endings[{finding.verdict, finding.check}] = {
      .runs = 1,
      .is_unexpected = true,
      .place = fmt::format("seed {}, without any crash", finding.seed),
      .first = cycle.confirm(finding, scenario, Cycle::Comparison::kOfVerdicts)
                   .reproducer.value_or(Reproducer{.scenario = resolve(scenario, finding.seed),
                                                   .seed = finding.seed,
                                                   .verdict = finding.verdict,
                                                   .check = finding.check,
                                                   .message = finding.message})};
  hunt.counts = {.unexpected = 1, .inconclusive = hunt.counts.inconclusive};
}

}  // namespace

CrashSearch search_crash_points(Cycle& cycle, CampaignOptions options,
                                guest::BlockWatcher* coverage) {
  CHECK(options.scenarios.size() == 1);
  const Scenario scenario = options.scenarios.front();
  options.run_timeout = subject_of(scenario).run_timeout.value_or(std::chrono::minutes(1));
  // The controls read from the doses what a test claims. This one claims to survive crashes.
  Scenario& claimed = options.scenarios.front();
  claimed.data.mutable_faults()->add_dose()->set_fault("crash");
  const Scenario with_crashes = claimed;

  CrashSearch hunt;
  Cycle::Hunted hunted = cycle.hunt_with_controls(std::move(options), {.is_wanted = false},
                                                  coverage, [&](const CampaignOptions& given) {
                                                    try_crash_points(scenario, given, hunt);
                                                    return hunt.counts;
                                                  });
  hunt.counts = std::move(hunted.result);
  hunt.controls = std::move(hunted.controls.front());
  if (!hunt.counts.findings.empty()) add_failed_calm_run(cycle, with_crashes, hunt);
  for (auto& [key, ending] : hunt.endings) ending.first.scenario.inputs = scenario.inputs;
  return hunt;
}

}  // namespace seedbed
