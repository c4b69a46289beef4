#include "sim/explore/explorers/confirmation.h"

#include <algorithm>

#include "sim/explore/expectation.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/run/draw.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/subject.h"
#include "sim/run/progress/work_progress.h"

namespace seedbed {
namespace {

// A check of the final state fails in most stopped runs. After this many false alarms, only whole
// runs are judged by it.
constexpr uint32_t kMaxFalseAlarms = 2;

bool is_finding(const Scenario& scenario, const RunResult& result) {
  if (is_expected(scenario, result.verdict)) return false;
  return result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness ||
         result.verdict == Verdict::kExpectedWeakness;
}

// The scenario's time to finish is meant for the backlog that its own faults leave. An explorer's
// denser faults may leave all operations for the end. The bound on the first answer stays.
void allow_for_backlog(Scenario& scenario) {
  if (extends_clients_deadline(scenario)) return;
  constexpr int64_t kFactor = 4;
  const int64_t finish_ms =
      kFactor * (finish_bound(scenario.data) + faults_end(scenario.data)) / 1ms;
  scenario.data.mutable_limits()->set_finish_ms(
      static_cast<int32_t>(std::min<int64_t>(finish_ms, 3'600'000)));
  forget_drawn(scenario, "limits.finish_ms");
}

// The check that broke, and the kinds of faults that fired.
std::string kind_of(const RunResult& result) {
  std::string kind = result.reason_check;
  for (const auto& [fault, count] : result.faults) {
    if (count > 0) kind += " " + fault;
  }
  return kind;
}

// The protocol promises progress after the loss of some servers, but not of those and of the ones
// that the explorer has left out.
bool has_too_few_servers(const run::Script& script) {
  const auto loses_server = [](const run::ChosenFault& choice) {
    return choice.site() == "liveness.outside";
  };
  const auto stays = [](const run::PlannedFault& fault) { return fault.for_good(); };
  return !script.absent().empty() &&
         (std::any_of(script.choice().begin(), script.choice().end(), loses_server) ||
          std::any_of(script.fault().begin(), script.fault().end(), stays));
}

// A dose whose faults all stay describes the world in which the scenario expects progress. An
// explorer may have left it out, or ended its fault.
bool lacks_lasting_fault(const Reproducer& found) {
  const auto& doses = found.scenario.data.faults().dose();
  const auto& faults = found.script.fault();
  return std::any_of(doses.begin(), doses.end(), [&](const run::Dose& dose) {
    const auto stays = [&](const run::PlannedFault& fault) {
      return fault.for_good() && fault.fault() == dose.fault();
    };
    return dose.for_good_percent() == 100 && std::none_of(faults.begin(), faults.end(), stays);
  });
}

}  // namespace

bool Confirmation::is_suspect(const Scenario& scenario, const RunResult& result) const {
  if (result.run_end != RunEnd::kStopped) return is_finding(scenario, result);
  if (is_expected(scenario, Verdict::kViolation)) return false;
  return std::any_of(result.checks.begin(), result.checks.end(), [&](const CheckResult& check) {
    if (check.status != CheckStatus::kViolation) return false;
    const auto alarms = false_alarms_.find(check.name);
    return alarms == false_alarms_.end() || alarms->second < kMaxFalseAlarms;
  });
}

// A shortened scenario may leave too little time for what the protocol does by schedule.
bool Confirmation::stalls_without_faults(const Reproducer& reproducer) {
  Reproducer calm = reproducer;
  calm.script.clear_fault();
  calm.script.clear_choice();
  calm.script.clear_branch();
  return replay(runner_, calm).verdict == Verdict::kLiveness;
}

void Confirmation::confirm_logged(const Trial& trial, TrialResult& tried) {
  if (!is_finding(trial.trunk->scenario, tried.result)) return;
  if (tried.result.verdict == Verdict::kLiveness) return confirm(trial, tried);
  Reproducer& found = tried.finding.emplace(trial.reproducer());
  found.script = runner_.script();
  note_result(found, tried.result, "");
  note_manifest(found, tried.result);
}

void Confirmation::confirm(const Trial& trial, TrialResult& tried) {
  const Scenario& scenario = trial.trunk->scenario;
  if (!is_suspect(scenario, tried.result)) return;
  if (trial.has_more_contention && tried.result.verdict == Verdict::kLiveness) return;
  Reproducer found = trial.reproducer();
  // Listing the faults costs several runs, so a repeated finding keeps the script that draws them.
  const bool is_stopped = tried.result.run_end == RunEnd::kStopped;
  // A finding must not rest on a snapshot of programs alone.
  const bool needs_replay = subject_of(scenario).shares_starts && trial.branches.size() > 1;
  if (!is_stopped && !needs_replay && tried.result.verdict == Verdict::kViolation &&
      !listed_.insert(kind_of(tried.result)).second) {
    note_result(found, tried.result, "");
    note_manifest(found, tried.result);
    tried.finding = std::move(found);
    return;
  }
  if (tried.result.verdict == Verdict::kLiveness) allow_for_backlog(found.scenario);
  const RunResult whole = replay(runner_, found, {.log_choices = true});
  if (was_starved(whole)) {
    tried.result = whole;
    return;
  }
  if (!is_finding(scenario, whole)) {
    for (const CheckResult& check : tried.result.checks) {
      if (check.status == CheckStatus::kViolation) ++false_alarms_[check.name];
    }
    return;
  }
  found.script = runner_.script();
  if (whole.verdict == Verdict::kLiveness &&
      (is_stopped || has_too_few_servers(found.script) || lacks_lasting_fault(found) ||
       stalls_without_faults(found)))
    return;
  note_result(found, whole, "");
  note_manifest(found, whole);
  tried.result = whole;
  tried.finding = std::move(found);
}

}  // namespace seedbed
