// Finds the fewest tests of a batch with which one test fails, or with which it passes.
//
//   const auto found = BatchSearch(records, members, failing_run, plan).find_culprits(victim);
//
// Each function blocks while it makes runs, and ends with the best result so far at --shrink-time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/driver/flaky/suite/jobs.h"
#include "sim/driver/flaky/suite/suite_hunt.h"
#include "sim/explore/reproducer/shrink_clock.h"

namespace seedbed {

// All that decides a run of several tests, apart from the tests.
struct BatchRun {
  uint64_t seed = 0;
  runners::TestOrder order = {};
  bool has_stalls = false;
};

struct BatchOutcome {
  SeedReport report;
  runners::TestResults results;
};

using TestNumbers = std::vector<size_t>;  // positions among the records of the suite

// Runs `call`, which must have several tests or all.
BatchOutcome run_batch(runners::SuiteTest call, const BatchRun& run, const SuitePlan& plan);
// The call that runs `test` together with `others`.
runners::SuiteTest call_of_tests(const std::vector<TestRecord>& records, size_t test,
                                 const TestNumbers& others, const BatchRun& run);

struct FewestTests {
  size_t test = 0;
  TestNumbers others = {};
  BatchRun run = {};
  std::optional<SeedReport> report = {};  // of that run; none if it is the one of the whole batch
  bool is_complete = true;                // the search has ended in time
};

class BatchSearch {
 public:
  // `members` are the tests that `run` has had.
  BatchSearch(const std::vector<TestRecord>& records, TestNumbers members, const BatchRun& run,
              const SuitePlan& plan);

  // `victim` has failed in the run. Nothing if that is a failure which it is known to have alone.
  std::optional<FewestTests> find_culprits(size_t victim);
  // The run has failed with that identity, and has named no test. Nothing if any test fails so.
  std::optional<FewestTests> find_tests_of_failure(const std::string& identity);
  // `test` has failed in all its seeds alone, and has passed in the run. Nothing unless it needs
  // other tests, or the way in which its batch is run.
  std::optional<FewestTests> find_needs(size_t test);

 private:
  using Goal = std::function<bool(const BatchOutcome&)>;

  bool is_late();
  bool try_run(size_t test, const TestNumbers& others, const BatchRun& run);
  bool try_tests(const TestNumbers& tests, int attempt);
  bool try_either_half(TestNumbers& tests, int attempts);
  void remove_parts(TestNumbers& tests, int attempts);
  void reduce(TestNumbers& tests, int attempts);
  bool fails_alone_too();

  const std::vector<TestRecord>& records_;
  TestNumbers members_;
  const SuitePlan& plan_;
  ShrinkClock clock_;
  uint64_t last_seed_;
  std::optional<size_t> fixed_;  // the test that each run has
  Goal goal_;
  FewestTests best_;  // the last run that has met the goal
};

}  // namespace seedbed
