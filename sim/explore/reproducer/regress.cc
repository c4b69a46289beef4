#include "sim/explore/reproducer/regress.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/explore/reproducer/replay/program_regression.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

bool broke_anything(const RunResult& result) {
  return result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness ||
         result.verdict == Verdict::kAssumptionBroken;
}

// Whether `check`, which originally failed, evaluated this run and found no violation. Assertions,
// exceptions and crashes have no named check; for them it is enough that the run continued.
bool was_checked(const RunResult& result, const std::string& check) {
  const bool cut_off =
      result.verdict == Verdict::kInconclusive && is_resource_limit(result.run_end);
  if (cut_off) return false;
  for (const std::string_view end : {"", "assertion", "exception", "guard", "crash", "hang"}) {
    if (check == end) return true;
  }
  return std::any_of(result.checks.begin(), result.checks.end(), [&](const CheckResult& one) {
    return one.name == check && one.status != CheckStatus::kInconclusive;
  });
}

// Summarises the verdict, the failed check and its message.
std::string finding(const RunResult& result) {
  if (has_crashed(result)) return fmt::format("{}: {}", verdict_name(result), result.reason);
  return fmt::format("{} {}: {}", verdict_name(result), result.reason_check, result.reason);
}

bool has_users_bug(const Reproducer& reproducer) {
  return subject_of(reproducer.scenario).is_users_code && reproducer.scenario.mutant.empty();
}

}  // namespace

RegressionResult check_regression(Runner& runner, const Reproducer& reproducer,
                                  const Scenario& present, const RegressionOptions& options) {
  return has_users_bug(reproducer) ? check_program_regression(runner, reproducer, present, options)
                                   : check_regression(runner, reproducer);
}

RegressionResult check_regression(Runner& runner, const Reproducer& reproducer) {
  if (has_users_bug(reproducer))
    return check_program_regression(runner, reproducer, reproducer.scenario, {});
  const RunResult planted = replay(runner, reproducer);
  RegressionResult result{
      .stale = !planted.stale.empty(), .stale_lines = planted.stale, .run = planted};
  for (const CheckResult& check : planted.checks) {
    if (check.name == planted.reason_check) result.broken = check;
  }
  if (reproducer.scenario.mutant.empty()) {
    const bool checked = was_checked(planted, reproducer.check);
    result.ok = !broke_anything(planted) && !result.stale && checked;
    result.needs_renewal = !broke_anything(planted) && result.stale && checked;
    result.what = broke_anything(planted) ? "is back: " + finding(planted)
                  : result.needs_renewal
                      ? "no longer fits: no check fails, but a part of its script has not happened"
                  : checked                            ? "stays fixed"
                  : is_resource_limit(planted.run_end) ? planted.reason
                                                       : reproducer.check + " had nothing to judge";
    return result;
  }
  const std::string& check = reproducer.check;
  if (!shows(planted, reproducer)) {
    result.what = fmt::format("no longer breaks {}: {}", check, finding(planted));
    return result;
  }
  Reproducer correct = reproducer;
  correct.scenario.mutant.clear();
  const RunResult without = replay(runner, correct);
  if (broke_anything(without)) {
    result.what = "breaks without the mutant as well: " + finding(without);
    return result;
  }
  result.ok = !result.stale;
  result.needs_renewal = result.stale;
  result.what =
      fmt::format("breaks {} with {}, and nothing without", check, reproducer.scenario.mutant);
  return result;
}

}  // namespace seedbed
