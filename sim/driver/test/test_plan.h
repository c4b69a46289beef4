// A test takes all steps of the cycle (sim/driver/cycle.h), and judges a hunt without findings.
//
//   TestResult result = run_test_cycle({.hunt = options, .folder = "kept"}, context);
//   if (result.outcome != TestOutcome::kPass) show(result.message);
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/driver/cycle.h"

namespace seedbed {

// Which gaps of a hunt fail its test. The other gaps are warnings.
enum class GapPolicy : uint8_t {
  kFail,
  kWarnOfCoverage,  // a probe or a single fault that was not reached is only a warning
  kWarn,
};

struct TestPlan {
  CampaignOptions hunt;                       // of one scenario
  std::filesystem::path folder;               // of the kept reproducers; it need not exist
  std::filesystem::path folder_of_exec = {};  // may have reproducers of `exec`; may be empty
  bool replays_kept = true;
  GapPolicy gaps = GapPolicy::kFail;
  std::vector<std::string> optional_faults;  // it is only a warning if one of these never fires
  double max_inconclusive_percent = 10;
  std::optional<ShrinkTime> shrink_time;  // none: a finding is kept as it is
  std::optional<ScenarioOrigin> origin =
      {};                       // for new reproducers; none if the scenario is generated
  bool lacks_env_file = false;  // see LoadedScenario
  // Its result lives while code under test runs in this process, where it may print or crash.
  std::function<std::shared_ptr<void>(std::string_view subject)> guard = [](std::string_view) {
    return nullptr;
  };
};

enum class TestOutcome : uint8_t {
  kPass,
  kRegression,         // a kept reproducer fails
  kDamagedReproducer,  // a kept reproducer cannot be read
  kFinding,            // a run of the hunt fails
  kNondeterminism,
  kInconclusive,  // too many runs were
  kGaps,
  kOutOfTime,  // --time was up before all seeds had run
  kInterrupted,
  kError,  // the hunt itself failed, or lost seeds
};

struct KeptReplay {
  std::string file;
  bool ok = false;
  bool failed = false;       // a replay that has shown nothing is neither ok nor failed
  bool stale = false;        // the recorded schedule no longer fits
  uint32_t nearby_runs = 0;  // beside the recorded schedule, because the program has changed
  std::string what;          // a phrase, such as "stays fixed"
};

// A finding among example requests, other than the one that the test reports in full.
struct FurtherFinding {
  std::string message;
  std::string reproducer;  // empty if it could not be kept
};

struct TestResult {
  TestOutcome outcome = TestOutcome::kPass;
  std::string message;                // why the test has not passed; may have several lines
  std::optional<Reproducer> failing;  // the run that a report should show
  std::string source_of_failing;      // "shrunk from seed 3"
  std::optional<uint64_t> seed;       // that repeats what `message` describes
  std::string reproducer;             // the kept file that shows the failure; may be empty
  bool has_lost_reproducer = false;   // writing it failed, as on a full disk
  Diagnosis diagnosis;                // of the failing run
  std::vector<Gap> gaps;              // all of them, also those that are only warnings
  std::vector<std::string> warnings;
  std::vector<KeptReplay> replays;
  std::vector<FurtherFinding> further_findings;
  std::optional<Cycle::Hunted> hunted;  // empty if the test ended before its hunt
};

// Blocks, and forks.
TestResult run_test_cycle(const TestPlan& plan, const DriverContext& context);

}  // namespace seedbed
