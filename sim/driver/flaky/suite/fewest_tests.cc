// The search is delta debugging (Zeller and Hildebrandt, 2002), for a test that may also pass by
// chance. Only a run that meets the goal changes the set, so chance can leave it too large, but
// never wrong.
#include "sim/driver/flaky/suite/fewest_tests.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/driver/flaky/test_scenario.h"

namespace seedbed {
namespace {

using runners::TestEnd;

// The seeds that each half of a set gets. Without stalls, only random numbers and orders vary.
constexpr int kAttemptsWithoutStalls = 6;
constexpr int kAttemptsWithStalls = 100;
// The removal of a smaller part gets that number of seeds divided by this constant.
constexpr int kShareOfPart = 4;
// The search accepts a result as more than chance once this number of seeds has shown it.
constexpr int kConfirmations = 3;

TestNumbers without_test(TestNumbers tests, size_t test) {
  std::erase(tests, test);
  return tests;
}

}  // namespace

BatchOutcome run_batch(runners::SuiteTest call, const BatchRun& run, const SuitePlan& plan) {
  call.has_stalls = run.has_stalls;
  const ObservedRun observed = observe_run(scenario_of(call, plan.scenario), run.seed, nullptr);
  return {report_of_run(observed.result), runners::read_result_lines(observed.test_report)};
}

runners::SuiteTest call_of_tests(const std::vector<TestRecord>& records, size_t test,
                                 const TestNumbers& others, const BatchRun& run) {
  std::vector<runners::SuiteTest> tests;
  for (const size_t other : others) tests.push_back(records[other].test);
  runners::SuiteTest call = together_with(records[test].test, std::move(tests), run.order);
  call.has_stalls = run.has_stalls;
  return call;
}

BatchSearch::BatchSearch(const std::vector<TestRecord>& records, TestNumbers members,
                         const BatchRun& run, const SuitePlan& plan)
    : records_(records),
      members_(std::move(members)),
      plan_(plan),
      clock_(/*counts_processor_time=*/!plan.search.shrink_time.is_stated),
      last_seed_(run.seed),
      best_{.run = run} {}

bool BatchSearch::is_late() {
  best_.is_complete &= clock_.spent() < plan_.search.shrink_time.length;
  return !best_.is_complete;
}

bool BatchSearch::try_run(size_t test, const TestNumbers& others, const BatchRun& run) {
  const BatchOutcome outcome = run_batch(call_of_tests(records_, test, others, run), run, plan_);
  if (!goal_(outcome)) return false;
  best_ = {test, others, run, outcome.report, best_.is_complete};
  return true;
}

// Some runners shuffle a part in another way than the whole, so every second seed has a new order.
bool BatchSearch::try_tests(const TestNumbers& tests, int attempt) {
  if (is_late()) return false;
  BatchRun run = best_.run;
  if (attempt > 0) run.seed = ++last_seed_;
  if (attempt % 2 == 1) run.order.seed = run.seed;
  const size_t test = fixed_ ? *fixed_ : tests.back();
  return try_run(test, without_test(tests, test), run);
}

bool BatchSearch::try_either_half(TestNumbers& tests, int attempts) {
  const auto middle = tests.begin() + std::ssize(tests) / 2;
  const std::array halves{TestNumbers(tests.begin(), middle), TestNumbers(middle, tests.end())};
  for (int attempt = 0; attempt < attempts && !is_late(); ++attempt) {
    for (const TestNumbers& half : halves) {
      if (!try_tests(half, attempt)) continue;
      tests = half;
      return true;
    }
  }
  return false;
}

void BatchSearch::remove_parts(TestNumbers& tests, int attempts) {
  for (ptrdiff_t size = (std::ssize(tests) + 3) / 4; size > 0 && tests.size() > 2; size /= 2) {
    for (ptrdiff_t begin = 0;
         begin < std::ssize(tests) && size < std::ssize(tests) && !is_late();) {
      TestNumbers rest = tests;
      rest.erase(rest.begin() + begin, rest.begin() + std::min(begin + size, std::ssize(rest)));
      int attempt = 0;
      while (attempt < attempts && !try_tests(rest, attempt)) ++attempt;
      if (attempt < attempts) tests = std::move(rest);
      if (attempt == attempts) begin += size;
    }
  }
}

void BatchSearch::reduce(TestNumbers& tests, int attempts) {
  while (tests.size() > 1 && try_either_half(tests, attempts)) {
  }
  remove_parts(tests, std::max(attempts / kShareOfPart, 1));
}

// Gives the test alone as many seeds as it takes to fail several times with the others.
bool BatchSearch::fails_alone_too() {
  const TestNumbers others = best_.others;
  int failures = 0;
  for (int seeds = 0; seeds < kAttemptsWithStalls / 2 && failures < kConfirmations; ++seeds) {
    if (clock_.spent() >= plan_.search.shrink_time.length) break;
    BatchRun run = best_.run;
    run.seed = ++last_seed_;
    if (try_run(best_.test, {}, run)) return true;
    const FewestTests first = best_;
    failures += try_run(first.test, others, run) ? 1 : 0;
    best_ = first;
  }
  return false;
}

std::optional<FewestTests> BatchSearch::find_culprits(size_t victim) {
  const TestRecord& record = records_[victim];
  fixed_ = victim;
  goal_ = [&](const BatchOutcome& outcome) {
    return end_in_batch(record.test, outcome.results) == TestEnd::kFailed;
  };
  TestNumbers others = without_test(members_, victim);
  const BatchRun found = best_.run;
  best_.test = victim;
  best_.others = others;
  const bool needs_stalls = found.has_stalls && !try_run(victim, others, {found.seed, found.order});
  if (needs_stalls && !record.failures.empty()) return std::nullopt;
  if (!try_run(victim, {}, best_.run)) {
    reduce(others, needs_stalls ? kAttemptsWithStalls : kAttemptsWithoutStalls);
    if (!fails_alone_too()) return best_;
  }
  return record.failures.empty() ? std::optional(best_) : std::nullopt;
}

std::optional<FewestTests> BatchSearch::find_tests_of_failure(const std::string& identity) {
  goal_ = [&](const BatchOutcome& outcome) {
    return outcome.report.kind == SeedReport::Kind::kFailure && outcome.report.identity == identity;
  };
  TestNumbers tests = members_;
  best_.test = tests.back();
  best_.others = without_test(tests, tests.back());
  reduce(tests, best_.run.has_stalls ? kAttemptsWithStalls : kAttemptsWithoutStalls);
  if (tests.size() > 1) return best_;
  const FewestTests found = best_;
  if (try_run(without_test(members_, found.test).back(), {}, found.run)) return std::nullopt;
  return found;
}

std::optional<FewestTests> BatchSearch::find_needs(size_t test) {
  const TestRecord& record = records_[test];
  fixed_ = test;
  goal_ = [&](const BatchOutcome& outcome) {
    return end_in_batch(record.test, outcome.results) == TestEnd::kPassed;
  };
  // Stalls or random numbers may have failed its few seeds alone.
  runners::SuiteTest alone = record.test;
  alone.has_stalls = false;
  const Scenario scenario = scenario_of(alone, plan_.scenario);
  for (uint64_t seeds = std::min<uint64_t>(record.runs, kConfirmations); seeds <= kConfirmations;
       ++seeds) {
    if (Runner().run(scenario, ++last_seed_).verdict == Verdict::kPass) return std::nullopt;
  }
  TestNumbers others = without_test(members_, test);
  best_.test = test;
  best_.others = others;
  if (!try_run(test, {}, best_.run))
    reduce(others,
           best_.run.order.shuffles || record.test.batch->varies ? kAttemptsWithoutStalls : 1);
  return best_;
}

}  // namespace seedbed
