// TestRecord: what a suite has found out about one of its tests.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/driver/flaky/stall_analysis.h"
#include "sim/driver/flaky/suite/test_runner.h"

namespace seedbed {

// In the order of the report.
enum class TestStatus : uint8_t {
  kFlaky,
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

// The lowest failing seed, shrunk.
struct ExplainedFailure {
  FailureKind kind = FailureKind::kUndecided;
  std::string evidence;
  uint64_t shortest_stall_us = 0;  // 0 if it is unknown
  std::vector<std::string> stalls;
  std::vector<std::string> notes;
  std::string output;      // its last lines
  std::string reproducer;  // a path; may be empty
};

struct TestRecord {
  TestStatus status() const {
    if (difference) return TestStatus::kNondeterministic;
    if (failure) {
      const bool can_pass =
          passes > 0 || explained.kind == FailureKind::kRace || !explained.stalls.empty();
      return can_pass ? TestStatus::kFlaky : TestStatus::kAlwaysFails;
    }
    if (gap || !test.listing_error.empty()) return TestStatus::kInconclusive;
    if (is_skipped) return TestStatus::kSkipped;
    if (runs == 0) return TestStatus::kNotRun;
    return unfinished ? TestStatus::kInconclusive : TestStatus::kPassed;
  }
  // The seed behind status(); nothing if there is none.
  const std::optional<SeedFinding>& finding() const {
    return difference ? difference : failure ? failure : gap ? gap : unfinished;
  }

  SuiteTest test;
  uint64_t runs = 0;  // that have ended
  uint64_t passes = 0;
  std::vector<uint64_t> failing_seeds = {};
  bool is_skipped = false;
  // Each is the lowest seed of its kind.
  std::optional<SeedFinding> failure = {};
  std::optional<SeedFinding> difference = {};  // it does not repeat
  std::optional<SeedFinding> gap = {};         // Seedbed could not judge it
  std::optional<SeedFinding> unfinished = {};  // it has used up its turn
  ExplainedFailure explained = {};             // of `failure`
  std::chrono::nanoseconds time{};             // real time of the workers that ran its seeds
};

}  // namespace seedbed
