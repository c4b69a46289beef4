// TestRecord: what a suite has found out about one of its tests.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/driver/flaky/stall_analysis.h"
#include "sim/programs/runners/test_runner.h"

namespace seedbed {

// In the order of the report.
enum class TestStatus : uint8_t {
  kFlaky,
  kDisturbed,  // it fails only together with other tests
  kAlwaysFails,
  kNondeterministic,
  kInconclusive,  // Seedbed could not judge a seed: a refused call, a limit, or the host's trouble
  kNotRun,
  kSkipped,
  kPassed,
};

struct SeedFinding {
  uint64_t seed = 0;
  std::string message;
};

// The seeds in which a test fails in one way.
struct TestFailure {
  bool needs_others() const { return call && !call->others.empty(); }

  std::string identity;  // see failure_name_of()
  int max_stall_ms = 0;  // that the seeds had; 0: the user's own
  std::vector<uint64_t> seeds;
  SeedFinding lowest;
  // Set if the failure was found in a run of several tests. It has the others that matter.
  std::optional<runners::SuiteTest> call = {};
  bool has_fewest_tests = false;  // in `call`
  bool is_kept = false;           // a worker has been told to write its first reproducer
  // The other fields describe the lowest seed, shrunk.
  bool is_explained = false;
  bool is_doubtful = false;  // Seedbed itself may be the cause
  bool can_pass = false;     // the test has passed in another seed or schedule
  FailureKind kind = FailureKind::kUndecided;
  std::string evidence;
  uint64_t shortest_stall_us = 0;  // 0 if it is unknown
  std::vector<std::string> stalls;
  std::vector<std::string> foremost_stalls;  // the few that the text shows
  std::vector<std::string> notes;
  std::string output;          // its last lines
  std::string reproducer;      // a path; may be empty
  std::string record_failure;  // the note that says why there is none
};

struct TestRecord {
  TestStatus status() const {
    if (difference) return TestStatus::kNondeterministic;
    if (!std::ranges::all_of(failures, &TestFailure::is_doubtful)) {
      if (std::ranges::all_of(failures, &TestFailure::needs_others)) return TestStatus::kDisturbed;
      const bool can_pass =
          passes > 0 || !needs.empty() || std::ranges::any_of(failures, &TestFailure::can_pass);
      return can_pass ? TestStatus::kFlaky : TestStatus::kAlwaysFails;
    }
    if (gap || !failures.empty() || !test.listing_error.empty()) return TestStatus::kInconclusive;
    if (is_skipped && passes == 0) return TestStatus::kSkipped;
    if (runs == 0) return TestStatus::kNotRun;
    return unfinished ? TestStatus::kInconclusive : TestStatus::kPassed;
  }
  // The seed behind status(); nothing if there is none.
  std::optional<SeedFinding> finding() const {
    return difference          ? difference
           : !failures.empty() ? failures.front().lowest
           : gap               ? gap
                               : unfinished;
  }

  runners::SuiteTest test;
  // These count the seeds with the user's own stalls.
  uint64_t runs = 0;  // that have ended
  uint64_t passes = 0;
  std::vector<uint64_t> failing_seeds = {};
  uint64_t runs_below_margin = 0;
  bool is_skipped = test.is_skipped;
  std::vector<TestFailure> failures = {};
  // Each is the lowest seed of its kind.
  std::optional<SeedFinding> difference = {};  // it does not repeat
  std::optional<SeedFinding> gap = {};         // Seedbed could not judge it
  std::optional<SeedFinding> unfinished = {};  // it has used up its turn
  std::chrono::nanoseconds time{};             // real time of the workers that ran its seeds
  // These count the runs of its whole batch.
  uint64_t runs_together = 0;
  uint64_t failures_together = 0;
  std::vector<runners::TestName> needs = {};  // before it, or it fails
  bool is_of_shard = true;                    // otherwise it only runs with the tests of this shard
};

// What the runs of whole batches have left, beside the records.
struct BatchSummary {
  uint64_t runs = 0;
  struct Unjudged {
    std::string name;
    std::string cause;
  };
  std::vector<Unjudged> unjudged;  // each makes the suite inconclusive
  std::vector<std::string> warnings;
  bool needs_binaries = false;  // for a reproducer that no record has
};

}  // namespace seedbed
