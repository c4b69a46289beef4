#include "sim/driver/outcome.h"

#include <fmt/format.h>

#include "sim/core/check.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {

SearchOutcome classify(Verdict verdict) {
  if (verdict == Verdict::kPass) return SearchOutcome::kPass;
  return verdict == Verdict::kInconclusive ? SearchOutcome::kInconclusive : SearchOutcome::kFinding;
}

// A run that passes is a finding if its scenario expects something else.
SearchOutcome classify(const CampaignFinding& finding) {
  const std::optional<Ending> ending = ending_named(finding.verdict);
  if (!ending) return SearchOutcome::kNondeterminism;
  return ending == ending_of(Verdict::kInconclusive) ? SearchOutcome::kInconclusive
                                                     : SearchOutcome::kFinding;
}

SearchOutcome classify(const RegressionResult& result) {
  CHECK(!(result.ok && result.inconclusive));
  if (result.ok) return SearchOutcome::kPass;
  return result.inconclusive ? SearchOutcome::kInconclusive : SearchOutcome::kFinding;
}

SearchOutcome classify(const CampaignResult& result, bool gaps_are_warnings) {
  using enum SearchOutcome;
  CHECK(result.inconclusive <= result.unexpected);
  if (has_failed(result)) return kError;
  if (result.interrupted) return kInterrupted;
  if (result.nondeterministic > 0) return kNondeterminism;
  if (result.unexpected > result.inconclusive) return kFinding;
  if (!result.missing.empty() && !gaps_are_warnings) return kIncomplete;
  return result.unexpected > 0 || result.runs == 0 ? kInconclusive : kPass;
}

bool has_failed(const CampaignResult& result) {
  return !result.failure.empty() || !result.store_failure.empty() || !result.lost.empty();
}

std::string failure_of_hunt(const CampaignResult& result) {
  CHECK(has_failed(result));
  if (!result.failure.empty()) return result.failure;
  if (!result.store_failure.empty()) return result.store_failure;
  return fmt::format("nothing is known of how seed {} ended", result.lost.front().first);
}

bool can_be_recorded(const CampaignFinding& finding) {
  const std::optional<Ending> ending = ending_named(finding.verdict);
  // A crash that has ended only its run names a check. One that took its worker along does not.
  if (ending == Ending::kCrash || ending == Ending::kHang) return !finding.check.empty();
  return ending && *ending < Ending::kCrash &&
         classify(static_cast<Verdict>(*ending)) == SearchOutcome::kFinding;
}

bool is_worth_shrinking(const CampaignFinding& finding) {
  return can_be_recorded(finding) && finding.check != kCheckerRuns &&
         finding.check != kRequiredProbe &&
         (finding.diagnosis.cause != Cause::kHang ||
          ending_named(finding.verdict) == Ending::kHang);
}

std::string name_of_run(const CampaignFinding& finding) {
  return fmt::format("{} {}", finding.guided ? "trial" : "seed", finding.seed);
}

}  // namespace seedbed
