// BatchHunt: runs the tests of a suite together, as the user's command does, and finds out why a
// test has another result there than alone.
//
//   BatchHunt together(plan, context, records);
//   together.run_seeds(std::nullopt);
//   for (const size_t test : together.compare_with_tests_alone()) ...
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/driver/flaky/suite/fewest_tests.h"
#include "sim/driver/flaky/suite/tasks.h"

namespace seedbed {

// Each function blocks, and forks.
class BatchHunt {
 public:
  // `records` has the tests of all shards. Only those of this shard are reported.
  BatchHunt(const SuitePlan& plan, const DriverContext& context, ProgressDisplay& progress,
            std::vector<TestRecord>& records);

  // Without a `time`, the tests must have run alone: a batch then gets a share of their time.
  void run_seeds(std::optional<Duration> time);
  // Adds the failures that need other tests to the records. A test that has failed only for lack of
  // others gets a fresh record, whose command has those too. Returns the positions of such tests.
  TestNumbers compare_with_tests_alone();
  const BatchSummary& summary() const { return summary_; }
  // A failing run of a batch gets a reproducer at once. This removes those, since the failures have
  // got their own by now. After an interrupt they stay, and the summary names them.
  void withdraw_first_reproducers();

 private:
  using Search = std::function<std::optional<FewestTests>(BatchSearch&)>;
  using Take = std::function<void(const std::optional<FewestTests>&)>;

  struct Failing {
    BatchRun run;  // the first
    SeedReport report;
  };

  struct Batch {
    std::shared_ptr<const runners::TestBatch> tests;
    bool is_outer = false;  // it runs other batches side by side
    TestNumbers members = {};
    bool is_whole = true;  // false: some tests are left out, because Seedbed cannot run them
    std::map<size_t, BatchRun> passes = {};  // the first of each test
    std::map<size_t, Failing> failures = {};
    std::optional<Failing> nameless_failure = {};
    bool is_reported = false;  // as one that could not be judged
  };

  void form_batches();
  BatchRun run_numbered(uint64_t number) const;
  // Those with stalls that each batch gets, whatever they cost, unless there is a limit of time.
  uint64_t certain_runs() const;
  runners::SuiteTest call_of(const Batch& batch, const BatchRun& run) const;
  WorkerTask task_of_seeds(Batch& batch, uint64_t part, uint64_t parts,
                           std::optional<Duration> time);
  bool shows_new_failure(const Batch& batch, const BatchOutcome& outcome) const;
  // In a worker. Returns the reproducer's path, or "".
  std::string keep_run(const Batch& batch, const BatchRun& run, const SeedReport& report,
                       const MessageSocket& parent) const;
  void count(Batch& batch, const BatchRun& run, const BatchOutcome& outcome);
  void note_gap(Batch& batch, const std::string& cause);
  const Batch* own_batch_of(size_t test) const;
  void leave_failures_to_own_batches(Batch& outer) const;
  void add_searches(Batch& batch, std::vector<WorkerTask>& tasks);
  static FewestTests unshrunk(const Batch& batch, size_t test, const BatchRun& run);
  WorkerTask task_of_search(const Batch& batch, const BatchRun& run, Search search,
                            const Take& take, const std::optional<FewestTests>& if_lost) const;
  void add_failure(const Batch& batch, const FewestTests& found, const Failing& first);
  void apply_needs(const Batch& batch, const FewestTests& found);

  const SuitePlan& plan_;
  const DriverContext& context_;
  ProgressDisplay& progress_;
  std::vector<TestRecord>& records_;
  std::vector<Batch> batches_;
  std::map<size_t, runners::SuiteTest> completed_;  // the commands of the tests that need others
  BatchSummary summary_;
  std::set<std::string> first_reproducers_;
};

}  // namespace seedbed
