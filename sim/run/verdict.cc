#include "sim/run/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/run/availability/responsive_check.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/protocol.h"
#include "sim/run/roles/unsimulated_use.h"

namespace seedbed {
namespace {

const CheckResult* first_with(const RunResult& result, CheckStatus status) {
  const CheckResult* first = nullptr;
  for (const CheckResult& check : result.checks) {
    if (check.status != status) continue;
    if (first == nullptr) first = &check;
    // A server that had not started explains why earlier checks had nothing to judge.
    const Cause cause = check.contrast.diagnosis.cause;
    if (status == CheckStatus::kInconclusive && first->contrast.diagnosis.cause == Cause::kCheck &&
        (cause == Cause::kLateSetup || cause == Cause::kStandIn))
      return &check;
  }
  return first;
}

// The id under which the protocol documents what comes of it; empty if it does not.
std::string weakness_behind(Assumption assumption, const ProtocolSpec& protocol) {
  for (const WeaknessSpec& weakness : protocol.weaknesses) {
    if (weakness.assumption == assumption) return weakness.id;
  }
  return "";
}

// By an assertion or an exception.
bool ended_itself(const RunResult& result) {
  return result.run_end == RunEnd::kInvariant || result.run_end == RunEnd::kException;
}

// The time was over, or nothing was left to happen, and clients still had something to do.
bool clients_wait(const RunResult& result) {
  return result.run_end == RunEnd::kTimeLimit || result.run_end == RunEnd::kIdle;
}

// Whether a documented weakness, or an assumption that broke, is a reason for that. One that
// excuses something else is none: what was lost does not say why nothing gets done.
bool explains_waiting(const CheckResult& check) {
  const bool excused = check.status == CheckStatus::kExpectedWeakness ||
                       check.status == CheckStatus::kAssumptionBroken ||
                       check.status == CheckStatus::kInconclusive;
  return excused && check.excused == CheckStatus::kLiveness;
}

// Responsive knows no protocol, so it takes over the protocol's own reason why clients wait.
void excuse_slow_answers(RunResult& result) {
  const auto reason = std::ranges::find_if(result.checks, explains_waiting);
  const auto slow = std::ranges::find(result.checks, kResponsive, &CheckResult::name);
  if (reason == result.checks.end() || slow == result.checks.end() ||
      slow->status != CheckStatus::kLiveness)
    return;
  slow->excused = std::exchange(slow->status, reason->status);
  slow->weakness = reason->weakness;
}

bool conclude(RunResult& result, CheckStatus status, Verdict verdict) {
  const CheckResult* check = first_with(result, status);
  if (check == nullptr) return false;
  result.verdict = verdict;
  result.reason =
      check->weakness.empty() ? check->message : check->weakness + ": " + check->message;
  result.reason_check = check->name;
  result.diagnosis = check->contrast.diagnosis;
  return true;
}

void choose_verdict(RunResult& result) {
  // No fault excuses a crash, and the checks have seen only a part of its step.
  if (result.run_end == RunEnd::kCrashed || result.run_end == RunEnd::kHung) {
    result.verdict = Verdict::kViolation;
    result.reason = result.end_message;
    result.reason_check = verdict_name(result);
    result.checks.clear();
    return;
  }
  // A check tells more than an assertion, and was first if both broke.
  if (conclude(result, CheckStatus::kViolation, Verdict::kViolation)) return;
  // Whatever the world was like: the code did not stay in it.
  if (result.run_end == RunEnd::kRefused) {
    result.verdict = Verdict::kViolation;
    result.reason = result.end_message;
    result.reason_check = "guard";
    return;
  }
  // An assertion in the code rests on all assumptions.
  const bool stopped = ended_itself(result);
  if (stopped && !result.broken_assumptions.empty()) {
    const std::string& weakness = result.broken_assumptions.front().weakness;
    result.verdict = Verdict::kAssumptionBroken;
    result.reason = weakness.empty() ? result.end_message : weakness + ": " + result.end_message;
    result.reason_check = "assertion";
    return;
  }
  if (stopped) {
    result.verdict = Verdict::kViolation;
    result.reason = result.end_message;
    result.reason_check = result.run_end == RunEnd::kInvariant ? "assertion" : "exception";
    return;
  }
  if (result.run_end == RunEnd::kStepLimit) {
    result.verdict = Verdict::kLiveness;
    result.reason = "virtual time stands still: " + result.end_message;
    return;
  }
  if (is_resource_limit(result.run_end)) {
    result.verdict = Verdict::kInconclusive;
    result.reason = fmt::format("the run was cut off at its {}: {}", to_string(result.run_end),
                                result.end_message);
    if (result.run_end == RunEnd::kMemoryLimit) result.reason += " (limits.memory_mib)";
    return;
  }
  if (conclude(result, CheckStatus::kLiveness, Verdict::kLiveness)) return;
  if (clients_wait(result) && std::ranges::none_of(result.checks, explains_waiting)) {
    result.verdict = Verdict::kLiveness;
    result.reason = "the clients had not finished when the time was over";
    return;
  }
  if (conclude(result, CheckStatus::kAssumptionBroken, Verdict::kAssumptionBroken)) return;
  if (conclude(result, CheckStatus::kExpectedWeakness, Verdict::kExpectedWeakness)) return;
  if (conclude(result, CheckStatus::kInconclusive, Verdict::kInconclusive)) return;
  if (result.checks.empty()) {
    result.verdict = Verdict::kInconclusive;
    result.reason =
        "nothing was checked: the protocol has no check for this workload; add one to "
        "ProtocolSpec::checks";
    return;
  }
  result.verdict = Verdict::kPass;
}

void hint_at_certificate(RunResult& result) {
  if (result.verdict == Verdict::kPass) return;
  const Tally remarks = counts_by_detail(result.probes, kInvalidCertificateProbe);
  if (remarks.empty()) return;
  const std::string hint = fmt::format(" ({})", remarks.front().first);
  result.reason += hint;
  for (CheckResult& check : result.checks) {
    if (check.name == result.reason_check) check.message += hint;
  }
}

void withdraw_after_unsimulated_use(RunResult& result) {
  if (result.verdict != Verdict::kViolation && result.verdict != Verdict::kLiveness) return;
  const Tally uses = counts_by_detail(result.probes, kUnsimulatedUseProbe);
  const Tally certificates = counts_by_detail(result.probes, kYoungCertificateProbe);
  if (uses.empty() && certificates.empty()) return;
  const std::string preface =
      uses.empty()
          ? certificates.front().first + ". That may explain this: "
          : uses.front().first + ". Seedbed does not simulate that, which may explain this: ";
  result.verdict = Verdict::kInconclusive;
  result.reason.insert(0, preface);
  for (CheckResult& check : result.checks) {
    if (check.status != CheckStatus::kViolation && check.status != CheckStatus::kLiveness) continue;
    check.status = CheckStatus::kInconclusive;
    check.message.insert(0, preface);
  }
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass: return "pass";
    case Verdict::kViolation: return "violation";
    case Verdict::kExpectedWeakness: return "expected-weakness";
    case Verdict::kAssumptionBroken: return "assumption-broken";
    case Verdict::kLiveness: return "liveness";
    case Verdict::kInconclusive: return "inconclusive";
  }
  return "unknown";
}

bool has_crashed(const RunResult& result) {
  return result.verdict == Verdict::kViolation &&
         (result.run_end == RunEnd::kCrashed || result.run_end == RunEnd::kHung);
}

std::string_view verdict_name(const RunResult& result) {
  if (!has_crashed(result)) return to_string(result.verdict);
  return result.run_end == RunEnd::kHung ? "hang" : "crash";
}

void add_results(RunResult& result, const Checker& checker) {
  for (CheckResult& check : checker.results()) result.checks.push_back(std::move(check));
  for (auto& goal : checker.goals()) result.probes.push_back(std::move(goal));
  for (auto& sign : checker.gap_signs()) result.gap_signs.push_back(std::move(sign));
}

bool is_goal(std::string_view probe) {
  return probe.starts_with("sometimes: ") || probe.starts_with("reachable: ") ||
         probe.starts_with("always: ");
}

void excuse(RunResult& result, const ProtocolSpec& protocol) {
  for (BrokenAssumption& broken : result.broken_assumptions) {
    broken.weakness = weakness_behind(broken.assumption, protocol);
  }
  for (CheckResult& check : result.checks) {
    if (check.status != CheckStatus::kViolation && check.status != CheckStatus::kLiveness) continue;
    for (const CheckSpec& spec : protocol.checks) {
      if (spec.name != check.name) continue;
      for (const BrokenAssumption& broken : result.broken_assumptions) {
        const auto& assumed = spec.assumes;
        const bool rests_on_it =
            std::find(assumed.begin(), assumed.end(), broken.assumption) != assumed.end();
        if (rests_on_it && broken.event <= check.event) {
          if (check.status != CheckStatus::kAssumptionBroken) check.excused = check.status;
          check.status = CheckStatus::kAssumptionBroken;
          const ComponentSpec* owner = component_of(protocol, check.name);
          check.weakness = owner == nullptr ? broken.weakness
                                            : weakness_behind(broken.assumption, *owner->protocol);
        }
      }
    }
  }
  // A protocol may have a check of that name itself.
  if (std::ranges::count(protocol.checks, kResponsive, &CheckSpec::name) == 0)
    excuse_slow_answers(result);
}

void count_weaknesses(RunResult& result, const ProtocolSpec& protocol) {
  for (const WeaknessSpec& weakness : protocol.weaknesses) {
    const bool showed =
        std::any_of(result.checks.begin(), result.checks.end(),
                    [&](const CheckResult& check) { return check.weakness == weakness.id; });
    const bool stopped = ended_itself(result) && !result.broken_assumptions.empty() &&
                         result.broken_assumptions.front().weakness == weakness.id;
    result.probes.emplace_back(weakness.id, showed || stopped ? 1 : 0);
  }
}

void decide_by_checks(RunResult& result) {
  choose_verdict(result);
  withdraw_after_unsimulated_use(result);
  hint_at_certificate(result);
}

void decide(RunResult& result, uint64_t minimum_ok) {
  decide_by_checks(result);
  if (result.verdict != Verdict::kPass) return;
  if (result.operations.ok < minimum_ok || result.operations.ok == 0) {
    result.verdict = Verdict::kInconclusive;
    result.reason = fmt::format("only {} of {} operations ended ok; {} are needed for a verdict",
                                result.operations.ok, result.operations.total(), minimum_ok);
  }
}

}  // namespace seedbed
