#include "sim/explore/reproducer/replay/program_regression.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/explore/expectation.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/reproducer/replay/moved_stalls.h"
#include "sim/explore/reproducer/replay/nearby_schedules.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

// A program or a checker died, hung or did not start.
bool is_breakdown(std::string_view check) {
  return check == "ProgramRuns" || check == kCheckerRuns;
}

bool had_faults(const RunResult& run) {
  return std::any_of(run.faults.begin(), run.faults.end(),
                     [](const auto& fault) { return fault.second > 0; });
}

bool is_failure(const RunResult& run, const NearbySchedule& schedule,
                const Reproducer& reproducer) {
  if (run.verdict == Verdict::kPass || run.verdict == Verdict::kInconclusive) return false;
  const bool is_accepted = is_expected(schedule.scenario, run.verdict);
  if (diagnosis_of_recorded_check(run, reproducer) != nullptr)
    return !is_accepted || run.verdict != Verdict::kExpectedWeakness;
  if (is_accepted) return false;
  if (run.verdict == Verdict::kLiveness) return schedule.promises_progress;
  // The shrinker may have removed the nodes and operations that another check needs.
  const bool is_shrunk = !schedule.script.kept().empty() || !schedule.script.absent().empty();
  return !is_shrunk || is_breakdown(run.reason_check);
}

// `then` is the reproducer with the present scenario. Blocks.
void describe_failure(Runner& runner, const Reproducer& then, RegressionResult& result) {
  const RunResult& run = result.run;
  const bool is_alike = shows_recorded_bug(run, then);
  result.is_other_failure = !is_alike || fails_without_its_faults(runner, then, run);
  const bool never_worked =
      is_breakdown(run.reason_check) && run.operations.ok == 0 && !had_faults(run);
  const std::string_view what = !result.is_other_failure ? "is back"
                                : never_worked           ? "cannot run"
                                : is_alike
                                    ? "fails in another way, also without its stalls and faults"
                                    : "fails in another way";
  result.what =
      fmt::format("{}: {} {}: {}", what, to_string(run.verdict), run.reason_check, run.reason);
}

// What the runs without a failure have tested.
class RegressionEvidence {
 public:
  explicit RegressionEvidence(const Reproducer& reproducer) : reproducer_(reproducer) {}

  void add(const RunResult& run, const NearbySchedule& schedule) {
    const bool is_conclusive =
        run.verdict == Verdict::kPass ||
        (run.verdict != Verdict::kInconclusive && is_expected(schedule.scenario, run.verdict));
    whole_runs_ += schedule.is_whole ? 1 : 0;
    if (!is_conclusive) {
      inconclusive_whole_runs_ += schedule.is_whole ? 1 : 0;
      if (schedule.is_whole || reason_.empty()) reason_ = run.reason;
      return;
    }
    has_verdict_ = true;
    if (schedule.is_whole) counts_ += decode_evidence(run.gap_signs);
    if (!was_evaluated(run, schedule.scenario)) return;
    was_evaluated_ = true;
    was_evaluated_under_faults_ |= had_faults(run);
  }

  // Why these runs do not show that the bug stays fixed; empty if they do.
  std::string what_lacks() const {
    if (!has_verdict_) return "no run came to a verdict: " + reason_;
    if (2 * inconclusive_whole_runs_ > whole_runs_)
      return "most runs of the whole workload came to no verdict: " + reason_;
    if (!was_evaluated_) {
      return fmt::format(
          "{} had nothing to judge; if it has another name now, change `check` in the reproducer",
          reproducer_.check);
    }
    if (!was_evaluated_under_faults_ && !reproducer_.script.fault().empty())
      return "none of the recorded faults fired; hunt again with the present scenario";
    return "";
  }

  // Without those about faults: these runs leave out the kinds that were not recorded.
  std::vector<std::string> gaps(const Scenario& scenario) const {
    const Tally no_faults;
    const uint64_t runs = whole_runs_ - inconclusive_whole_runs_;
    return sentences_of(
        gaps_in(scenario.data, {.counts = counts_, .faults = no_faults, .runs = runs}));
  }

 private:
  bool was_evaluated(const RunResult& run, const Scenario& scenario) const {
    const std::string& name = reproducer_.check;
    const auto is_named = [&](const auto& check) { return check.name == name; };
    const auto found = std::find_if(run.checks.begin(), run.checks.end(), is_named);
    if (found != run.checks.end()) return found->status != CheckStatus::kInconclusive;
    // An `unreachable` and a checker's finding have a name only in the runs in which they fail.
    const auto& built_in = reproducer_.scenario.protocol->checks;
    return std::none_of(built_in.begin(), built_in.end(), is_named) &&
           reproducer_.diagnosis.cause != Cause::kAssertion &&
           (scenario.data.has_history() || !reproducer_.scenario.data.has_history()) &&
           (!scenario.data.checker().empty() || reproducer_.scenario.data.checker().empty());
  }

  const Reproducer& reproducer_;
  uint32_t whole_runs_ = 0;
  uint32_t inconclusive_whole_runs_ = 0;
  bool has_verdict_ = false;
  bool was_evaluated_ = false;
  bool was_evaluated_under_faults_ = false;
  std::string reason_;  // of a run without a verdict
  RunEvidence counts_;  // of the conclusive runs of the whole workload
};

// Call it right after the run.
void note_failure(const Runner& runner, const NearbySchedule& schedule,
                  const Reproducer& reproducer, const RegressionOptions& options,
                  RegressionResult& result) {
  for (const CheckResult& check : result.run.checks) {
    if (check.name == result.run.reason_check) result.broken = check;
  }
  Reproducer failing{.scenario = schedule.scenario,
                     .seed = schedule.seed,
                     .script = runner.script(),
                     .origin = reproducer.origin};
  failing.bundle = reproducer.bundle;
  note_result(failing, result.run, options.revision);
  note_output(failing, result.run);
  result.failing = std::move(failing);
}

}  // namespace

// One check covers all breakdowns, and a program that breaks down makes other checks fail as well.
bool shows_recorded_bug(const RunResult& run, const Reproducer& reproducer) {
  if (run.verdict == Verdict::kPass || run.verdict == Verdict::kInconclusive) return false;
  return (!is_breakdown(run.reason_check) || run.reason_check == reproducer.check) &&
         shows(run, reproducer);
}

RegressionResult check_program_regression(Runner& runner, const Reproducer& reproducer,
                                          const Scenario& present,
                                          const RegressionOptions& options) {
  RegressionResult result;
  result.scenario_changed = !is_recorded_from(reproducer, present);
  const NearbySchedules schedules(reproducer, present, result.scenario_changed);
  NearbySchedule schedule = schedules.recorded();
  RunResult run = result.run = run_schedule(runner, schedule);
  result.stale_lines = schedules.dropped_lines();
  result.stale_lines.insert(result.stale_lines.end(), run.stale.begin(), run.stale.end());
  result.stale = !result.stale_lines.empty();
  result.changed = result.scenario_changed || result.stale ||
                   run.trace_hash != reproducer.trace_hash || !shows(run, reproducer);
  RegressionEvidence evidence(reproducer);
  const uint32_t wanted = options.draws_faults ? options.nearby : options.nearby / 2;
  const uint32_t limit = result.changed ? std::max(wanted, 1u) : 0;
  const auto variant = [&](uint32_t number) {
    return options.draws_faults ? schedules.nearby(number) : schedules.scripted_variant(number);
  };
  std::vector<run::Script> moved;
  if (result.changed && !is_failure(run, schedule, reproducer))
    moved = scripts_with_moved_stalls(reproducer, schedule.script, run);
  while (true) {
    if (options.interrupted && options.interrupted()) {
      result.inconclusive = true;
      result.what = "was interrupted";
      return result;
    }
    if (is_failure(run, schedule, reproducer)) {
      result.run = std::move(run);
      note_failure(runner, schedule, reproducer, options, result);
      Reproducer then = reproducer;
      then.scenario = schedules.recorded().scenario;
      then.script = schedules.recorded().script;
      describe_failure(runner, then, result);
      if (result.scenario_changed) note_origin(result.failing->origin, present);
      return result;
    }
    // On an idle machine this run might have failed.
    if (was_starved(run)) {
      result.inconclusive = true;
      result.what = run.reason;
      return result;
    }
    evidence.add(run, schedule);
    if (result.nearby_runs == limit + moved.size()) break;
    const uint32_t number = result.nearby_runs++;
    result.has_moved_stalls = number < moved.size();
    schedule = result.has_moved_stalls ? schedules.recorded() : variant(number - moved.size());
    if (result.has_moved_stalls) schedule.script = moved[number];
    run = run_schedule(runner, schedule);
  }
  const std::string lack = evidence.what_lacks();
  result.ok = lack.empty();
  result.inconclusive = !result.ok;
  result.what = result.ok ? "stays fixed" : lack;
  if (result.ok) result.gaps = evidence.gaps(present);
  return result;
}

}  // namespace seedbed
