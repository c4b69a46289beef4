#include "sim/explore/controls/calm_run.h"

#include <algorithm>

#include "sim/core/check.h"
#include "sim/explore/campaign/check_counts.h"
#include "sim/explore/controls/control_runs.h"
#include "sim/explore/expectation.h"
#include "sim/explore/explorers/aimed_cuts.h"
#include "sim/explore/explorers/risk_survey.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// An inconclusive run counts only if a program could not continue. A check may well have nothing to
// judge without a fault, and other drawn settings may work.
bool fails_every_seed(const Scenario& scenario, const RunResult& result) {
  if (is_expected(scenario, result.verdict)) return false;
  if (result.verdict != Verdict::kInconclusive)
    return result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness;
  const auto is_about_faults = [](const std::string& drawn) {
    return drawn.starts_with("faults.") || drawn.starts_with("limits.progress_ms=") ||
           drawn.starts_with("limits.finish_ms=") || drawn.starts_with("workload.operations=");
  };
  return result.diagnosis.cause >= Cause::kExit &&
         std::ranges::all_of(scenario.data.drawn(), is_about_faults);
}

explore::Report report_of_calm_failure(const RunResult& result) {
  explore::Report report;
  report.set_verdict(static_cast<uint32_t>(result.verdict));
  report.set_check(result.reason_check);
  report.set_reason(result.reason);
  store(result.diagnosis, report.mutable_diagnosis());
  report.set_check_summary(summarise_checks(result, /*run_twice=*/false));
  report.set_events(result.events);
  for (const CheckResult& check : result.checks) {
    if (check.status == CheckStatus::kViolation || check.status == CheckStatus::kLiveness)
      report.add_broken(check.name);
  }
  return report;
}

bool fails_alike_without_faults(const RunResult& ordinary, const RunResult& calm) {
  return ordinary.verdict == calm.verdict && ordinary.reason_check == calm.reason_check &&
         shape_of_faults(ordinary.faults).empty();
}

bool has_certain_fault(const Scenario& scenario) {
  return std::ranges::any_of(scenario.data.faults().dose(), [](const run::Dose& dose) {
    return dose.odds_percent() == 100 && VALUE_OR_DEFAULT(dose, slots) > 0;
  });
}

RunResult run_surveyed(Runner& runner, Reproducer calm, explore::ControlRecord& record) {
  RiskSurvey survey(calm.scenario);
  calm.scenario = survey.watched();
  RunResult result = replay(runner, calm, {.watchers = {&survey}});
  for (explore::RiskyMoment& moment : survey.moments()) *record.add_moment() = std::move(moment);
  return result;
}

}  // namespace

bool needs_calm_run(const Scenario& scenario) {
  return subject_of(scenario).is_users_code && !scenario.data.real_time() &&
         scenario.mutant.empty() && is_expected(scenario, Verdict::kPass);
}

explore::ControlRecord run_calmly(Runner& runner, const Scenario& scenario,
                                  const CalmRunOptions& options) {
  const uint64_t seed = options.seed;
  explore::ControlRecord record;
  record.set_seed(seed);
  const auto counted = [&](const auto& run) {
    options.before_run();
    record.set_runs(record.runs() + 1);
    const RunResult result = run();
    if (lies_with_host(result.diagnosis.cause)) record.set_is_transient(true);
    return result;
  };
  const bool surveys = options.surveys && subject_of(scenario).shares_starts;
  Reproducer calm{.scenario = surveys ? scenario_of_cuts(scenario, seed) : resolve(scenario, seed),
                  .seed = seed};  // its script is empty
  const RunResult result = counted([&] {
    if (surveys) return run_surveyed(runner, calm, record);
    if (options.controls != nullptr && options.controls->shares_setup_with(seed))
      return options.controls->calm();
    return replay(runner, calm);
  });
  if (result.verdict == Verdict::kPass) {
    record.set_outcome(explore::ControlRecord::PASSED);
    return record;
  }
  record.set_cause(result.reason);
  if (record.is_transient() || !fails_every_seed(calm.scenario, result)) return record;
  // If the programs fail before the seed's first fault, then the seed is all that a user needs.
  if (result.run_end != RunEnd::kCompleted || !has_certain_fault(calm.scenario)) {
    const RunResult ordinary = counted([&] { return runner.run(scenario, seed); });
    if (fails_alike_without_faults(ordinary, result))
      *record.mutable_failure() = report_of_calm_failure(ordinary);
  }
  if (!record.has_failure()) {
    const RunResult again =
        exceeded_a_limit(result) ? result : counted([&] { return replay(runner, calm); });
    if (again.trace_hash != result.trace_hash) {
      // The hunt runs its first seed twice, and shows where the runs part.
      record.set_cause("two runs without faults differ");
      return record;
    }
    note_result(calm, again, options.revision);
    note_output(calm, again);
    note_origin(calm.origin, scenario);
    *record.mutable_failure() = report_of_calm_failure(again);
    record.mutable_failure()->set_reproducer(to_text(calm));
  }
  record.set_outcome(explore::ControlRecord::FAILED);
  return record;
}

void add_calm_failure(const explore::ControlRecord& calm, size_t scenario, Kept& kept) {
  CHECK(calm.outcome() == explore::ControlRecord::FAILED);
  const explore::Report& failure = calm.failure();
  const Ending ending = ending_of(static_cast<Verdict>(failure.verdict()));
  kept.findings.push_back({.scenario = scenario,
                           .seed = calm.seed(),
                           .verdict = std::string(to_string(ending)),
                           .check = failure.check(),
                           .message = failure.reason(),
                           .broken = {failure.broken().begin(), failure.broken().end()},
                           .reproducer = failure.reproducer(),
                           .diagnosis = from_wire(failure.diagnosis()),
                           .calm = true});
  if (kept.seeds.contains(calm.seed())) return;
  kept.seeds.add(calm.seed(), calm.seed());
  kept.by_ending[static_cast<size_t>(ending)].add(calm.seed(), calm.seed());
  kept.by_check_summary[failure.check_summary()].add(calm.seed(), calm.seed());
  kept.totals.add({.ending = ending,
                   .events = failure.events(),
                   .core_time = std::chrono::nanoseconds(calm.core_ns())});
}

}  // namespace seedbed
