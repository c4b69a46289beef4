#include "tools/cli/test/cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/join.h"
#include "sim/report/text.h"
#include "sim/run/gaps.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/test/failures.h"

namespace seedbed {
namespace {

bool is_inconclusive_run(const CampaignFinding& finding) {
  return finding.verdict == to_string(Verdict::kInconclusive);
}

// Nondeterminism comes first, because it makes the other findings doubtful. Null if there is none.
const CampaignFinding* first_failing_run(const CampaignResult& result) {
  const CampaignFinding* first = nullptr;
  for (const CampaignFinding& finding : result.findings) {
    if (finding.verdict == "nondeterminism") return &finding;
    if (first == nullptr && !is_inconclusive_run(finding)) first = &finding;
  }
  return first;
}

void hunt_until_a_bug(Hunt& hunt, const Context& context) {
  Progress progress(context.terminal);
  CampaignOptions options = hunt.options;
  options.until_bug = true;
  options.interrupted = interrupted;
  options.progress = [&](const CampaignResult& so_far) { progress.show(so_far, options.time); };
  hunt.result = run_campaign(options);
}

// The first cause decides the outcome. The message has all causes.
void fail_test(TestResult& test, TestOutcome outcome, const std::string& message) {
  if (test.outcome == TestOutcome::kPass) test.outcome = outcome;
  test.message += (test.message.empty() ? "" : "\n") + message;
}

void judge_completion(const Hunt& hunt, TestResult& test) {
  const CampaignResult& result = hunt.result;
  const bool endless = hunt.options.seeds >= kEndlessSeeds;
  const std::string done = endless ? count_text(result.runs, "seed")
                                   : fmt::format("{} of {} seeds", result.runs, result.planned);
  if (has_failed(result)) {
    fail_test(test, TestOutcome::kError,
              fmt::format("the hunt failed after {}: {}", done, why_it_failed(hunt)));
  } else if (result.interrupted) {
    fail_test(test, TestOutcome::kInterrupted, "the hunt was interrupted after " + done);
  } else if (result.runs == 0 || (!endless && result.runs < result.planned)) {
    fail_test(test, TestOutcome::kOutOfTime, "the hunt ran out of time after " + done);
  }
}

void judge_inconclusive_runs(const TestPlan& plan, TestResult& test) {
  const CampaignResult& result = plan.hunt.result;
  const uint64_t count = result.endings[Verdict::kInconclusive];
  const uint64_t runs = result.totals().judged_runs();
  if (count == 0) return;
  std::string message = fmt::format("{} of {} runs were inconclusive", count, runs);
  // A scenario that accepts this verdict has no such finding.
  const auto first = std::ranges::find_if(result.findings, is_inconclusive_run);
  const bool accepted = first == result.findings.end();
  if (!accepted) message += "; " + finding_headline(*first);
  if (count == runs) {
    message += "\nThe test has shown nothing.";
  } else if (accepted) {
    return;
  } else if (100.0 * static_cast<double>(count) >
             plan.max_inconclusive_percent * static_cast<double>(runs)) {
    message += fmt::format("\nAt most {:g} % may be.", plan.max_inconclusive_percent);
  } else {
    test.warnings.push_back(message);
    return;
  }
  if (!accepted && !first->guided) test.seed = first->seed;
  fail_test(test, TestOutcome::kInconclusive, message);
}

// The hunt's other gaps are about probes and single faults, which a short hunt may miss by chance.
std::vector<std::string> gaps_of_any_hunt(const Hunt& hunt) {
  const ScenarioTotals& totals = hunt.result.scenarios.front();
  return gaps_in(hunt.selections.front().scenario.data,
                 {.signs = totals.gap_signs, .faults = totals.faults, .runs = totals.runs()});
}

void judge_gaps(const TestPlan& plan, TestResult& test) {
  const std::string prefix = plan.hunt.selections.front().scenario.name + ": ";
  const std::vector<std::string> of_any_hunt = gaps_of_any_hunt(plan.hunt);
  std::vector<std::string> failing;
  for (const std::string& sentence : plan.hunt.result.missing) {
    const std::string gap = sentence.substr(sentence.starts_with(prefix) ? prefix.size() : 0);
    const auto optional = std::ranges::find_if(plan.optional_faults, [&](const std::string& name) {
      return gap.starts_with(fmt::format("the fault {} is configured", name));
    });
    if (optional != plan.optional_faults.end()) {
      test.warnings.push_back(fmt::format("the optional fault {} never fired", *optional));
      continue;
    }
    test.gaps.push_back(gap);
    const bool is_coverage = std::ranges::count(of_any_hunt, gap) == 0;
    if (plan.gaps == GapPolicy::kWarn || (plan.gaps == GapPolicy::kWarnOfCoverage && is_coverage)) {
      test.warnings.push_back("no run failed, but the coverage has gaps: " + gap);
    } else {
      failing.push_back(gap);
    }
  }
  if (failing.empty()) return;
  fail_test(
      test, TestOutcome::kGaps,
      fmt::format("no run failed, but the coverage has gaps:\n  {}", join_with(failing, "\n  ")));
}

}  // namespace

TestResult run_test_cycle(TestPlan plan, const Context& context) {
  TestResult test;
  if (plan.replays_kept) replay_kept_reproducers(plan, context, test);
  if (test.outcome != TestOutcome::kPass) return test;
  hunt_until_a_bug(plan.hunt, context);
  if (const CampaignFinding* finding = first_failing_run(plan.hunt.result)) {
    shrink_and_keep(*finding, plan, context, test);
  } else {
    judge_completion(plan.hunt, test);
    judge_inconclusive_runs(plan, test);
    judge_gaps(plan, test);
  }
  test.hunt = std::move(plan.hunt);
  return test;
}

}  // namespace seedbed
