#include "sim/driver/test/failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/outcome.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/exec_scenario.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

void replay_kept_file(Cycle& cycle, const std::string& file, const TestPlan& plan,
                      TestResult& test) {
  const Scenario& present = plan.hunt.scenarios.front();
  std::optional<StoredReproducer> kept;
  try {
    kept = read_stored(file, cycle.context().protocols);
  } catch (const ConfigError& error) {
    test.outcome = TestOutcome::kDamagedReproducer;
    test.message =
        fmt::format("a kept reproducer is damaged; repair or delete it\n{}", error.what());
    return;
  }
  const auto guard = plan.guard(file);
  const bool is_command = is_of_exec(kept->reproducer.scenario);
  KeptOptions options;
  if (!is_command)
    options.code.scenario =
        LoadedScenario{.scenario = present, .lacks_env_file = plan.lacks_env_file};
  const KeptResult judged = cycle.replay(*kept, options);
  const RegressionResult& result = judged.result;
  if (!judged.remark.empty()) test.warnings.push_back(fmt::format("{}: {}", file, judged.remark));
  const RunResult& run = result.run;
  // Of a built-in protocol, a reproducer may also be stale, or have lost its planted bug.
  const bool is_back = !is_command && !subject_of(present).is_users_code && !result.ok &&
                       kept->reproducer.scenario.mutant.empty() &&
                       classify(run.verdict) == SearchOutcome::kFinding;
  const bool failed = result.failing || is_back;
  // `regress --renew` cannot find a scenario that a test generates.
  const bool awaits_renewal = judged.is_undecided_after_upgrade && plan.origin.has_value();
  test.replays.push_back({.file = file,
                          .ok = result.ok,
                          .failed = failed,
                          .stale = result.stale,
                          .nearby_runs = result.nearby_runs,
                          .what = result.what});
  if (failed) {
    test.outcome = TestOutcome::kRegression;
    test.message = fmt::format("a kept reproducer {}: {}: {}",
                               result.is_other_failure ? "fails in another way" : "still fails",
                               run.reason_check, run.reason);
    if (!judged.restored.empty())
      test.message += "\nIt ran with the recorded " + join_with(judged.restored, ", ") + ".";
    test.diagnosis = run.diagnosis;
    test.reproducer = file;
    test.source_of_failing =
        result.nearby_runs == 0 ? "a kept reproducer" : "near a kept reproducer";
    test.failing = result.failing.value_or(kept->reproducer);
  } else if (!result.ok && (is_command || awaits_renewal)) {  // no hunt makes up for it
    test.outcome = TestOutcome::kInconclusive;
    test.message = fmt::format("the kept reproducer {} has shown nothing: {}", file, result.what);
    if (result.needs_renewal) test.message += "\n`regress --renew` fits it to the present code.";
  } else if (!result.ok) {
    test.warnings.push_back(fmt::format("the kept reproducer {} has shown nothing: {}{}", file,
                                        result.stale ? "it is stale; " : "", result.what));
  }
}

// Other files of that folder belong to other tests, or to `regress`.
std::vector<fs::path> reproducers_of_exec(const fs::path& folder, const DriverContext& context) {
  std::error_code ignored;
  std::vector<fs::path> files = reproducers_in(folder, SubFolders::kLeftOut, ignored);
  std::erase_if(files, [&](const fs::path& file) {
    try {
      return !is_of_exec(read_stored(file, context.protocols).reproducer.scenario);
    } catch (const ConfigError&) {
      return true;
    }
  });
  return files;
}

void fail_as_nondeterministic(const CampaignFinding& finding, std::string difference,
                              TestResult& test) {
  difference.resize(difference.find_last_not_of("\n ") + 1);
  test.outcome = TestOutcome::kNondeterminism;
  test.message = fmt::format("seed {}: nondeterminism: two runs of this seed differ\n{}",
                             finding.seed, difference);
}

Reproducer shrink_finding(Cycle& cycle, const Reproducer& whole, const TestPlan& plan,
                          TestResult& test) {
  if (!plan.shrink_time) return whole;
  const Shrunk shrunk =
      cycle.shrink(whole, {.time = *plan.shrink_time, .workers = plan.hunt.workers});
  if (!shrunk.failure.empty()) {
    test.warnings.push_back("the reproducer was not shrunk: " + shrunk.failure);
    return whole;
  }
  if (!shrunk.complete) {
    test.message +=
        fmt::format("\nShrinking {} after {}, so the report may show more than the failure needs.",
                    cycle.context().interrupted() ? "was interrupted" : "ran out of time",
                    count_text(shrunk.runs, "run"));
  }
  return shrunk.best;
}

// "no_job_is_held_twice-3.repro". A kept file that has just passed shows another bug, and stays.
fs::path path_to_keep(const CampaignFinding& finding, const fs::path& folder,
                      const TestResult& test) {
  constexpr size_t kMaxNameBytes = 60;
  std::string name;
  for (const char c : finding.check.empty() ? finding.verdict : finding.check) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
      name += c;
    } else if (!name.empty() && name.back() != '_') {
      name += '_';
    }
  }
  if (name.ends_with('_')) name.pop_back();
  name = fmt::format("{}-{}", name.empty() ? "check" : name.substr(0, kMaxNameBytes), finding.seed);
  for (int number = 1;; ++number) {
    const std::string ending = number == 1 ? "" : fmt::format("-{}", number);
    fs::path path = folder / fmt::format("{}{}{}", name, ending, kReproducerSuffix);
    if (std::ranges::count(test.replays, path.string(), &KeptReplay::file) == 0) return path;
  }
}

void keep_for_test(Reproducer reproducer, const CampaignFinding& finding, const TestPlan& plan,
                   TestResult& test) {
  const fs::path path = path_to_keep(finding, plan.folder, test);
  reproducer.about = finding_headline(finding);
  if (plan.origin) reproducer.origin = *plan.origin;
  try {
    test.reproducer = Cycle::keep(reproducer, path);
  } catch (const std::runtime_error& error) {  // the finding must be reported in any case
    test.has_lost_reproducer = dynamic_cast<const OutputError*>(&error) != nullptr;
    test.message += fmt::format("\nThe reproducer was not kept: {}", error.what());
  }
}

}  // namespace

std::string finding_headline(const CampaignFinding& finding) {
  return fmt::format("{}: {}: {}", name_of_run(finding),
                     finding.check.empty() ? finding.verdict : finding.check, finding.message);
}

void replay_kept_reproducers(Cycle& cycle, const TestPlan& plan, TestResult& test) {
  std::error_code error;
  std::vector<fs::path> files = reproducers_in(plan.folder, SubFolders::kLeftOut, error);
  if (error && error != std::errc::no_such_file_or_directory) {
    throw ConfigError(fmt::format("{}: the kept reproducers cannot be read: {}",
                                  plan.folder.string(), error.message()));
  }
  if (!plan.folder_of_exec.empty())
    std::ranges::move(reproducers_of_exec(plan.folder_of_exec, cycle.context()),
                      std::back_inserter(files));
  for (const fs::path& file : files) {
    replay_kept_file(cycle, file.string(), plan, test);
    // Ctrl-C may have struck the programs too, so the replay proves nothing.
    if (cycle.context().interrupted()) {
      test = {.outcome = TestOutcome::kInterrupted,
              .message = "the test was interrupted while it replayed " + file.string()};
    }
    if (test.outcome != TestOutcome::kPass) return;
  }
}

std::string keep_example_finding(Cycle& cycle, const CampaignFinding& finding, const TestPlan& plan,
                                 const TestResult& test) {
  if (!finding.guided) return "";  // without a trial, shrink_and_keep() decides
  TestResult attempt{.replays = test.replays};
  const Scenario& scenario = plan.hunt.scenarios.front();
  keep_for_test(*cycle.confirm(finding, scenario, Cycle::Comparison::kOfVerdicts).reproducer,
                finding, plan, attempt);
  return attempt.reproducer;
}

void shrink_and_keep(Cycle& cycle, const CampaignFinding& finding, const TestPlan& plan,
                     TestResult& test) {
  if (!finding.guided && finding.reproducer.empty()) test.seed = finding.seed;
  if (classify(finding) == SearchOutcome::kNondeterminism) {
    return fail_as_nondeterministic(finding, finding.message, test);
  }
  test.outcome = TestOutcome::kFinding;
  test.message = finding_headline(finding);
  if (finding.calm) test.message += "\nIt fails without any fault, so no other seed was run.";
  test.diagnosis = finding.diagnosis;
  test.reproducer = finding.reproducer_file;
  const Scenario& scenario = plan.hunt.scenarios.front();
  if (!is_worth_shrinking(finding) || scenario.data.real_time() || cycle.context().interrupted())
    return;

  const auto guard = plan.guard("the run of " + test.message);
  const auto [whole, difference] =
      cycle.confirm(finding, scenario, Cycle::Comparison::kOfWholeRuns);
  if (!whole) {
    if (cycle.context().interrupted()) return;  // Ctrl-C may have struck the programs too
    if (difference.empty()) return;
    fail_as_nondeterministic(finding, difference, test);
    test.message += "\n\nThe hunt had found: " + finding_headline(finding);
    return;
  }
  const Reproducer small = shrink_finding(cycle, *whole, plan, test);
  test.diagnosis = small.diagnosis;
  CampaignFinding shown = finding;
  shown.message = small.message;
  test.message.replace(0, finding_headline(finding).size(), finding_headline(shown));
  // A program that breaks down without any fault needs no reproducer: the next hunt fails too.
  const bool broke_down = finding.check == "ProgramRuns" || finding.check == "SpeaksProtocol";
  if (!broke_down || size_of(small).faults > 0 || has_trial(small.scenario))
    keep_for_test(small, shown, plan, test);
  // The report would take another run. `replay` prints it from the kept file.
  if (cycle.context().interrupted() && subject_of(scenario).is_users_code) return;
  test.source_of_failing =
      fmt::format("{}from {}", plan.shrink_time ? "shrunk " : "", name_of_run(finding));
  test.failing = small;
}

}  // namespace seedbed
