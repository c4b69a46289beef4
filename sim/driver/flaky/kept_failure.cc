#include "sim/driver/flaky/kept_failure.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/flaky/plain_tests.h"
#include "sim/driver/flaky/search.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

// A relapse that is as frequent as the recorded failure then escapes once in 3,000 times.
constexpr uint64_t kFailuresToExpect = 8;
// The estimate of that frequency rests on as few as one failure, which may have come early.
constexpr uint64_t kFewestSeedsPerFailure = 10;
constexpr uint64_t kMostSeedsPerFailure = 200;
// The hunt ends after it has shrunk this number of failures of another kind.
constexpr int kMaxOtherFailures = 4;

FailureKind recorded_kind(const Reproducer& reproducer) {
  if (reproducer.origin.finding == nullptr) return FailureKind::kUndecided;
  for (const FailureKind kind :
       {FailureKind::kRace, FailureKind::kTightTimeout, FailureKind::kNoStall}) {
    if (to_string(kind) == reproducer.origin.finding->kind()) return kind;
  }
  return FailureKind::kUndecided;
}

// A diagnosis names a test without its parameters, and pytest's from the working directory.
bool has_run(const std::string& test, const runners::TestResults& results) {
  return std::ranges::any_of(results.tests_that_ran(), [&](const std::string& id) {
    const std::string name = id.substr(0, id.find('['));
    return id == test || name == test || name.starts_with(test + "/") ||
           (test.find("::") != std::string::npos &&
            (name.ends_with("/" + test) || test.ends_with("/" + name)));
  });
}

// Why a pass of the command says nothing about the recorded test; empty if it does.
std::string lack_of_test(const Reproducer& reproducer, const Scenario& present) {
  const PlainTests tests = tests_of_plain_command(present);
  if (!tests.results.is_known) return "";
  std::vector<std::string> recorded;
  if (const auto& finding = reproducer.origin.finding)
    recorded.assign(finding->test().begin(), finding->test().end());
  if (tests.runner->prints_ids && !reproducer.diagnosis.test.empty())
    recorded = {reproducer.diagnosis.test};
  for (const std::string& test : recorded) {
    if (has_run(test, tests.results)) continue;
    return fmt::format(
        "the command no longer runs the test {}, which is skipped or gone; if it has another name "
        "now, change that name in the reproducer",
        test);
  }
  return tests.runs_none() ? "the command runs no test any more" : "";
}

class HuntForRelapse {
 public:
  HuntForRelapse(const Reproducer& reproducer, Scenario present, const DriverContext& context)
      : reproducer_(reproducer), scenario_(std::move(present)), context_(context) {}

  // `result` is ok so far.
  void hunt(uint32_t nearby, RegressionResult& result) {
    const auto& finding = reproducer_.origin.finding;
    const uint64_t seeds_per_failure = std::clamp<uint64_t>(
        finding ? finding->seeds_per_failure() : 0, kFewestSeedsPerFailure, kMostSeedsPerFailure);
    FailureSearchOptions options{.seeks_others = false,
                                 .record = make_scratch_folder() / "new.repro"};
    options.hunt.first_seed = 1;
    options.hunt.seeds = std::max<uint64_t>(
        kFailuresToExpect * seeds_per_failure * nearby / RegressionOptions().nearby, 1);
    for (int others = 0; others < kMaxOtherFailures && options.hunt.seeds > 0; ++others) {
      const CommandResult found = search_for_failure(scenario_, options, context_);
      result.nearby_runs += static_cast<uint32_t>(found.runs);
      if (found.outcome == SearchOutcome::kPass) return;
      if (found.outcome != SearchOutcome::kFinding || found.reproducer.empty())
        return doubt("a hunt with new stalls came to no verdict: " + found.headline, result);
      if (!is_of_other_kind(found)) return report_failure(found, result);
      warn_of(found, result);
      go_past(found, options.hunt);
    }
    // Only new stalls can find a race that has moved, whereas any long stall tests a timeout.
    if (options.hunt.seeds > 0 && recorded_kind(reproducer_) == FailureKind::kRace)
      doubt("tight timeouts keep a hunt with new stalls from testing the race", result);
  }

 private:
  bool is_of_other_kind(const CommandResult& found) const {
    const FailureKind recorded = recorded_kind(reproducer_);
    if (found.kind == FailureKind::kTightTimeout)
      return recorded == FailureKind::kRace || recorded == FailureKind::kNoStall;
    return found.kind == FailureKind::kRace && recorded == FailureKind::kTightTimeout;
  }

  static void doubt(const std::string& what, RegressionResult& result) {
    result.ok = false;
    result.inconclusive = true;
    result.what = what;
  }

  static void warn_of(const CommandResult& found, RegressionResult& result) {
    if (!result.gaps.empty()) return;
    result.gaps.push_back(
        fmt::format("new stalls make the test fail by {}, which is another finding: {}",
                    found.kind == FailureKind::kRace
                        ? "a race"
                        : "a tight timeout of " + stall_length_text(found.shortest_stall_us),
                    found.identity));
  }

  void go_past(const CommandResult& found, CampaignOptions& hunt) {
    const int below = found.kind == FailureKind::kTightTimeout
                          ? max_stall_below(found.shortest_stall_us, scenario_)
                          : 0;
    if (below > 0) set_field(scenario_, setting_of_max_stall(below));
    const uint64_t next = *found.seed + (below > 0 ? 0 : 1);
    hunt.seeds -= next - hunt.first_seed;
    hunt.first_seed = next;
  }

  // The rule for the recorded schedule says whether the new one shows the same bug.
  void report_failure(const CommandResult& found, RegressionResult& result) const {
    const Reproducer shrunk = read_stored(found.reproducer, context_.protocols).reproducer;
    Reproducer moved = reproducer_;
    moved.scenario = resolve(scenario_, shrunk.seed);
    moved.seed = shrunk.seed;
    moved.script = shrunk.script;
    Runner runner;
    RegressionResult now =
        check_regression(runner, moved, moved.scenario,
                         {.nearby = 1, .revision = context_.revision, .draws_faults = false});
    if (!now.failing)
      return doubt("a hunt with new stalls does not repeat: " + found.headline, result);
    if (found.kind == FailureKind::kNoStall && longest_stall_us(reproducer_.script) > 0 &&
        !now.is_other_failure) {
      now.is_other_failure = true;
      now.what = "fails in another way, also without any stall: " + now.run.reason;
    }
    now.nearby_runs = result.nearby_runs;
    now.changed = true;
    now.scenario_changed = result.scenario_changed;
    now.stale = result.stale;
    now.stale_lines = result.stale_lines;
    result = std::move(now);
  }

  const Reproducer& reproducer_;
  Scenario scenario_;
  const DriverContext& context_;
};

}  // namespace

RegressionResult check_command_regression(const Reproducer& reproducer, const Scenario& present,
                                          uint32_t nearby, const DriverContext& context) {
  RegressionResult result;
  {
    Runner runner;
    result = check_regression(runner, reproducer, present,
                              {.nearby = nearby,
                               .revision = context.revision,
                               .interrupted = context.interrupted,
                               .draws_faults = false});
  }
  if (!result.ok) return result;
  if (std::string lack = lack_of_test(reproducer, present); !lack.empty()) {
    result.ok = false;
    result.inconclusive = true;
    result.what = std::move(lack);
    return result;
  }
  HuntForRelapse(reproducer, present, context).hunt(nearby, result);
  return result;
}

}  // namespace seedbed
