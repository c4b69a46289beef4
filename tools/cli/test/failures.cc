#include "tools/cli/test/failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "sim/core/check.h"
#include "sim/report/event_log.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/from_outside.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

// Runs in this process may print, or crash it. Neither must damage the result on stdout.
CrashReport guard_stdout(std::string_view subject, const Context& context) {
  return {"", fmt::format("{}: error: the code under test crashed or hung in {}: {}\n",
                          context.program.name, subject, kWhy)};
}

// The report of a replay, without the commands at its end. `origin` replaces the seed in its title,
// because the shrinker may have chosen a seed that repeats nothing by itself.
std::string report_of_replay(Runner& runner, const Reproducer& reproducer, std::string_view origin,
                             const Context& context) {
  EventLog log(*reproducer.scenario.protocol);
  FromOutside watcher(log);
  const RunResult result = replay(runner, reproducer, {.watchers = {&watcher}});
  std::string text = result_text(reproducer.scenario, result,
                                 {.events = log.events(),
                                  .passes_without = reproducer.passes_without,
                                  .next = {{"", ""}},
                                  .script = &reproducer.script},
                                 context);
  text.resize(std::min(text.rfind("\n  next:"), text.size()));
  text.resize(text.find_last_not_of("\n ") + 1);
  const std::string seed = "  seed " + seed_text(result.seed);
  if (const size_t at = text.find(seed); at < text.find('\n')) {
    text.replace(at, seed.size(), fmt::format("  {}", origin));
  }
  return text;
}

void replay_kept_file(Cycle& cycle, const std::string& file, const Scenario& present,
                      const Context& context, TestResult& test) {
  std::optional<Reproducer> kept;
  try {
    kept = read_reproducer(file, context);
  } catch (const ConfigError& error) {
    require_linked(error, context.program);
    test.outcome = TestOutcome::kDamagedReproducer;
    test.message =
        fmt::format("a kept reproducer is damaged; repair or delete it\n{}", error.what());
    return;
  }
  const CrashReport guard = guard_stdout(file, context);
  RegressionResult result;
  try {
    result = cycle.replay(*kept, present);
  } catch (const ConfigError& error) {
    result.what = fmt::format("does not fit the present scenario: {}", error.what());
  }
  const RunResult& run = result.run;
  // Of a built-in protocol, a reproducer may also be stale, or have lost its planted bug.
  const bool is_back = !subject_of(present).is_users_code && !result.ok &&
                       kept->scenario.mutant.empty() && run.verdict != Verdict::kPass &&
                       run.verdict != Verdict::kInconclusive;
  const bool failed = result.failing || is_back;
  test.replays.push_back({.file = file,
                          .ok = result.ok,
                          .failed = failed,
                          .stale = result.stale,
                          .nearby_runs = result.nearby_runs,
                          .what = result.what});
  if (failed) {
    test.outcome = TestOutcome::kRegression;
    test.message =
        fmt::format("a kept reproducer still fails: {}: {}", run.reason_check, run.reason);
    test.diagnosis = run.diagnosis;
    test.reproducer = file;
    const char* origin = result.nearby_runs == 0 ? "a kept reproducer" : "near a kept reproducer";
    test.report = report_of_replay(cycle.runner(), result.failing.value_or(*kept), origin, context);
  } else if (!result.ok) {
    test.warnings.push_back(fmt::format("the kept reproducer {} has shown nothing: {}{}", file,
                                        result.stale ? "it is stale; " : "", result.what));
  }
}

void fail_as_nondeterministic(const CampaignFinding& finding, std::string difference,
                              TestResult& test) {
  difference.resize(difference.find_last_not_of("\n ") + 1);
  test.outcome = TestOutcome::kNondeterminism;
  test.message = fmt::format("seed {}: nondeterminism: two runs of this seed differ\n{}",
                             seed_text(finding.seed), difference);
}

Reproducer shrink_finding(Cycle& cycle, const Reproducer& whole, const TestPlan& plan,
                          TestResult& test) {
  if (!plan.shrink_time) return whole;
  const Shrunk shrunk =
      cycle.shrink(whole, {.time = *plan.shrink_time, .workers = plan.hunt.options.workers});
  if (!shrunk.failure.empty()) {
    test.warnings.push_back("the reproducer was not shrunk: " + shrunk.failure);
    return whole;
  }
  if (!shrunk.complete) {
    test.message += fmt::format(
        "\nShrinking {} after {}, so the report may show more than the failure needs.",
        interrupted() ? "was interrupted" : "ran out of time", count_text(shrunk.runs, "run"));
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
  name = fmt::format("{}-{}", name.empty() ? "check" : name.substr(0, kMaxNameBytes),
                     seed_text(finding.seed));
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
  const Selection& selection = plan.hunt.selections.front();
  try {
    Cycle::keep(reproducer, path, selection.file.empty() ? nullptr : &selection);
    test.reproducer = path.string();
  } catch (const std::runtime_error& error) {  // the finding must be reported in any case
    test.message += fmt::format("\nThe reproducer was not kept: {}", error.what());
  }
}

}  // namespace

std::string finding_headline(const CampaignFinding& finding) {
  return fmt::format("{}: {}: {}", name_of_run(finding),
                     finding.check.empty() ? finding.verdict : finding.check, finding.message);
}

void replay_kept_reproducers(Cycle& cycle, const TestPlan& plan, const Context& context,
                             TestResult& test) {
  std::error_code error;
  const std::vector<fs::path> files = reproducers_in(plan.folder, SubFolders::kLeftOut, error);
  if (error && error != std::errc::no_such_file_or_directory) {
    throw ConfigError(fmt::format("{}: the kept reproducers cannot be read: {}",
                                  plan.folder.string(), error.message()));
  }
  for (const fs::path& file : files) {
    replay_kept_file(cycle, file.string(), plan.hunt.selections.front().scenario, context, test);
    if (interrupted()) {  // Ctrl-C may have struck the programs too, so the replay proves nothing
      test = {.outcome = TestOutcome::kInterrupted,
              .message = "the test was interrupted while it replayed " + file.string()};
    }
    if (test.outcome != TestOutcome::kPass) return;
  }
}

void shrink_and_keep(Cycle& cycle, const CampaignFinding& finding, const TestPlan& plan,
                     const Context& context, TestResult& test) {
  if (!finding.guided && finding.reproducer.empty()) test.seed = finding.seed;
  if (finding.verdict == "nondeterminism") {
    return fail_as_nondeterministic(finding, finding.message, test);
  }
  test.outcome = TestOutcome::kFinding;
  test.message = finding_headline(finding);
  if (finding.calm) test.message += "\nIt fails without any fault, so no other seed was run.";
  test.diagnosis = finding.diagnosis;
  const Scenario& scenario = plan.hunt.selections.front().scenario;
  if (!is_worth_shrinking(finding) || scenario.data.real_time() || interrupted()) return;

  const CrashReport guard = guard_stdout("the run of " + test.message, context);
  const auto [whole, difference] =
      cycle.confirm(finding, scenario, Cycle::Comparison::kOfWholeRuns);
  if (!whole) {
    if (interrupted()) return;  // Ctrl-C may have struck the programs too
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
  if (!broke_down || size_of(small).faults > 0) keep_for_test(small, shown, plan, test);
  // The report would take another run. `replay` prints it from the kept file.
  if (interrupted() && subject_of(scenario).is_users_code) return;
  const std::string origin =
      fmt::format("{}from {}", plan.shrink_time ? "shrunk " : "", name_of_run(finding));
  test.report = report_of_replay(cycle.runner(), small, origin, context);
}

}  // namespace seedbed
