#include "sim/learn/part_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>

#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/report/answers.h"
#include "sim/report/run_input.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::learn {
namespace {

// The number of initial seeds per scenario that run twice. A failing seed also runs twice.
constexpr uint64_t kSeedsRunTwice = 2;

// True if a checker failed to run, or a node whose role has its own command. The check's name is
// not enough, because the learner's program may give any name to an assertion.
bool is_fault_of_exercise(const Scenario& scenario, const RunResult& result) {
  return std::any_of(result.checks.begin(), result.checks.end(), [&](const CheckResult& check) {
    if (check.name != result.reason_check || check.message != result.reason) return false;
    if (check.facts.empty()) return check.name == "CheckerRuns";
    const run::Role* role = role_of(scenario.data, check.facts.front().node);
    return result.run_end == RunEnd::kStopped && role != nullptr && !role->command().empty() &&
           (check.name == "ProgramRuns" || check.name == "SpeaksProtocol");
  });
}

Mark describe_failure(const Scenario& scenario, const RunResult& result,
                      const MarkingOptions& options, const Grader& grader) {
  Mark mark =
      failure(result.reason_check.empty() ? "Progress" : result.reason_check, result.reason);
  mark.set_is_error(is_fault_of_exercise(scenario, result));
  mark.set_seed(result.seed);
  if (result.programs != nullptr && !result.programs->written_file.empty()) {
    const std::filesystem::path file = result.programs->written_file;
    mark.set_wrote_files(true);
    *mark.mutable_message() +=
        fmt::format(" ({} is private to its node, until a crash)", file.filename().string());
  }
  Runner runner;
  const auto recorded = [&] { return record(runner, scenario, result.seed, grader.revision); };
  if (options.record) {
    Reproducer reproducer = recorded();
    reproducer.scenario.data.clear_directory();  // it is replayed in the learner's own folder
    if (grader.relocate) grader.relocate(reproducer.scenario.data);
    mark.set_reproducer(to_text(reproducer));
  }
  if (options.explain_in_lines == 0 || mark.is_error() || result.verdict == Verdict::kInconclusive)
    return mark;
  // The run of a crashed or hung program is not repeated: it adds nothing, and each hang is slow.
  if (mark.check() == "ProgramRuns") {
    if (!mark.wrote_files())
      mark.set_explanation(answers_text(input_of_run(scenario, result, {}, nullptr), false));
    return mark;
  }
  std::unique_ptr<ShownRun> small = small_run_of(scenario, result);
  if (small == nullptr) small = std::make_unique<ShownRun>(recorded(), true, result.reason_check);
  mark.set_explanation(render_brief(small->input(), options.explain_in_lines, grader.style));
  if (grader.on_explained) grader.on_explained(*small);
  return mark;
}

Mark run_seed(Runner& runner, const Scenario& scenario, uint64_t nth, const MarkingOptions& options,
              const Grader& grader) {
  const RunResult result = runner.run(scenario, nth_seed(options, scenario.name, nth));
  if (was_starved(result)) {
    Mark mark = grading_error(result.reason);
    mark.set_was_starved(true);
    return mark;
  }
  const bool passed = result.verdict == Verdict::kPass;
  std::string difference;
  if (result.run_end != RunEnd::kStopped && (!passed || nth <= kSeedsRunTwice))
    difference = difference_when_run_again(runner, scenario, result);
  if (difference.empty())
    return passed ? passing_mark() : describe_failure(scenario, result, options, grader);
  Mark mark = failure(kRepeats, difference.substr(0, difference.find('\n')));
  mark.set_seed(result.seed);
  return mark;
}

}  // namespace

Scenario scenario_of_part(const Exercise& exercise, std::string_view text, const std::string& name,
                          const std::string& path, std::span<const ProtocolSpec> protocols) {
  Scenario scenario = parse_scenario(text, name, path, protocols);
  if (scenario.protocol->name != "maelstrom") {
    throw ConfigError(
        fmt::format("{}: an exercise needs roles, or the protocol maelstrom, and not {}", path,
                    scenario.protocol->name));
  }
  locate_programs(scenario.data, std::filesystem::path(path).parent_path());
  set_field(scenario, fmt::format("options.command_records={}",
                                  exercise.observations() ? "OBSERVATIONS" : "FAILURES"));
  return scenario;
}

void run_learners_program(Scenario& scenario, const Language& language, const std::string& folder) {
  scenario.data.set_command(language.command());
  scenario.data.set_directory(folder);
  // Prevents nodes from communicating through files, and from persisting state outside the `disk`
  // service.
  set_field(scenario, "options.supervision.level=SUPERVISED");
  set_field(scenario, "options.supervision.crash_discards_files=true");
}

Mark mark_runs(const Scenario& scenario, const Part& part, const MarkingOptions& options,
               const Grader& grader) {
  Runner runner;
  for (uint64_t nth = 1; nth <= options.seeds.value_or(part.seeds()); ++nth) {
    Mark mark = run_seed(runner, scenario, nth, options, grader);
    if (!mark.passed()) return mark;
    if (grader.on_progress) grader.on_progress(nth);
  }
  return passing_mark();
}

}  // namespace seedbed::learn
