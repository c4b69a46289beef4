#include "tools/cli/learn/marking.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/child/child.h"
#include "sim/child/command.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/hash.h"
#include "sim/driver/load/program_files.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/guest/run_state.h"
#include "sim/report/answers.h"
#include "sim/report/run_input.h"
#include "sim/report/text.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/learn/design.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/questions.h"
#include "tools/cli/learn/time_limit.h"
#include "tools/cli/run/small_run.h"

namespace seedbed::learn {
namespace {

// The number of initial seeds per scenario that run twice. A failing seed also runs twice.
constexpr uint64_t kSeedsRunTwice = 2;

constexpr size_t kBuildMemoryBytes = size_t{4} << 30;
constexpr size_t kBuildOutputKept = 16 << 10;

Mark passing_mark() {
  Mark mark;
  mark.set_passed(true);
  return mark;
}

Mark grading_error(std::string message) {
  Mark mark = failure("Grading", std::move(message));
  mark.set_is_error(true);
  return mark;
}

// Calls `work` in a child process, because the submission's C++ may crash it.
Mark mark_in_child(const std::function<Mark()>& work,
                   std::optional<std::chrono::milliseconds> limit, const Mark& if_late) {
  const std::optional<std::string> bytes = run_limited(limit, [&] {
    try {
      return work().SerializeAsString();
    } catch (const std::runtime_error& error) {
      return grading_error(error.what()).SerializeAsString();
    }
  });
  if (!bytes) return if_late;
  Mark mark;
  if (bytes->empty() || !mark.ParseFromString(*bytes))
    return failure("ProgramRuns", "it crashed or never returned, and took the simulator along");
  return mark;
}

std::string limit_text(std::optional<std::chrono::milliseconds> limit) {
  return fmt::format("{:g} s", limit ? std::chrono::duration<double>(*limit).count() : 0.0);
}

Mark late_mark(const MarkingOptions& options) {
  return failure(kInTime, "the runs did not end within " + limit_text(options.time_limit));
}

// Changes the environment, so it needs a process of its own.
Mark run_build(const Course& course, const Attempt& attempt) {
  const std::filesystem::path prefix =
      std::filesystem::path(course.context().executable).parent_path().parent_path();
  // The last line is the exit status, because Child returns no output after a failure.
  const std::string script = fmt::format(
      "SEEDBED_SOURCES={} SEEDBED_PREFIX={}; ({}) 2>&1 </dev/null; printf '\\n%s' $?",
      shell_word(course.root().string()), shell_word(prefix.string()), attempt.language.build());
  // Child would give Go one processor, which suits only nodes.
  setenv("GOMAXPROCS", "", /*replace=*/0);
  setenv("SEEDBED_BUILD", script.c_str(), 1);
  std::string output;
  try {
    Child shell({.line = R"(sh -c 'eval "$SEEDBED_BUILD"')", .directory = attempt.folder},
                {.step = std::chrono::hours(24), .memory_bytes = kBuildMemoryBytes});
    output = shell.run_to_end("");
  } catch (const ChildFailure& stopped) {
    return failure(kBuilds, fmt::format("the build {}", stopped.what()));
  }
  if (output.ends_with("\n0")) return passing_mark();
  Mark mark = failure(kBuilds, "it does not build");
  mark.set_is_error(output.ends_with("\n127"));  // the shell has not found the compiler
  mark.set_explanation(output.substr(0, std::min(output.rfind('\n'), kBuildOutputKept)));
  return mark;
}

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

Mark describe_failure(const Scenario& scenario, const RunResult& result, const Attempt& attempt,
                      const MarkingOptions& options, const Context& context) {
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
  const auto recorded = [&] {
    return record(runner, scenario, result.seed, context.program.revision);
  };
  if (options.record) {
    Reproducer reproducer = recorded();
    reproducer.scenario.data.clear_directory();  // it is replayed in the learner's own folder
    move_programs(reproducer.scenario.data, attempt, kCopyFolder);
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
  std::unique_ptr<ShownRun> small = small_run_of(scenario, result, context);
  if (small == nullptr)
    small = std::make_unique<ShownRun>(recorded(), true, result.reason_check, context);
  mark.set_explanation(
      render_brief(small->input(), options.explain_in_lines, {.colour = context.terminal.colour}));
  return mark;
}

Mark run_seed(Runner& runner, const Scenario& scenario, uint64_t nth, const Attempt& attempt,
              const MarkingOptions& options, const Context& context) {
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
    return passed ? passing_mark() : describe_failure(scenario, result, attempt, options, context);
  Mark mark = failure(kRepeats, difference.substr(0, difference.find('\n')));
  mark.set_seed(result.seed);
  return mark;
}

Mark mark_scenario(const Course& course, const Attempt& attempt, const Part& part,
                   const MarkingOptions& options) {
  Scenario scenario = load_scenario(course, attempt, part);
  scenario.data.set_command(attempt.language.command());
  scenario.data.set_directory(attempt.folder);
  // Prevents nodes from communicating through files, and from persisting state outside the `disk`
  // service.
  set_field(scenario, "options.supervision.level=SUPERVISED");
  set_field(scenario, "options.supervision.crash_discards_files=true");
  note_obstacle(scenario);
  const auto run_seeds = [&] {
    leave_last_words();
    const TurnWatch watch;
    Runner runner;
    for (uint64_t nth = 1; nth <= options.seeds.value_or(part.seeds()); ++nth) {
      Mark mark = run_seed(runner, scenario, nth, attempt, options, course.context());
      if (!mark.passed()) return mark;
    }
    return passing_mark();
  };
  return mark_in_child(run_seeds, options.time_limit, late_mark(options));
}

// A design is data, but its options may make runs long.
Mark mark_design_in_time(const Course& course, const Attempt& attempt, const Part& part,
                         const MarkingOptions& options) {
  if (!options.time_limit) return mark_design(course, attempt, part, options);
  return mark_in_child([&] { return mark_design(course, attempt, part, options); },
                       options.time_limit, late_mark(options));
}

}  // namespace

uint64_t nth_seed(const MarkingOptions& options, const std::string& scenario, uint64_t nth) {
  if (!options.key) return nth;
  return hash_bytes(fmt::format("{0}\n{1}\n{2}\n{0}", *options.key, scenario, nth)) >> 16;
}

Mark failure(const std::string& check, std::string message) {
  Mark mark;
  mark.set_check(check);
  mark.set_message(std::move(message));
  return mark;
}

std::optional<Mark> build_failure(const Course& course, const Attempt& attempt,
                                  const MarkingOptions& options) {
  if (!attempt.language.build().empty()) {
    Mark built = mark_in_child(
        [&] { return run_build(course, attempt); }, options.build_limit,
        failure(kBuilds, "the build did not end within " + limit_text(options.build_limit)));
    if (!built.passed()) return built;
  }
  const std::string complaint =
      complaint_about({.line = attempt.language.command(), .directory = attempt.folder});
  if (complaint.empty()) return std::nullopt;
  Mark mark = failure(kBuilds, complaint);
  // A command without a folder names an interpreter, which the grading machine lacks.
  const std::vector<std::string> words = words_of({.line = attempt.language.command()});
  mark.set_is_error(!words.empty() && words[0].find('/') == std::string::npos &&
                    !is_shared_object({.line = attempt.language.command()}));
  return mark;
}

void mark_attempt(const Course& course, const Attempt& attempt, const MarkingOptions& options,
                  const std::function<bool(const Part& part, const Mark& mark)>& take) {
  std::optional<Questions> questions;
  std::optional<Mark> unbuilt;
  if (attempt.has_program()) {
    unbuilt = build_failure(course, attempt, options);
  } else if (attempt.has_questions()) {
    questions.emplace(course, attempt);
  }
  for (const Part& part : attempt.exercise.part()) {
    Mark mark = questions                   ? questions->mark(part)
                : unbuilt                   ? *unbuilt
                : attempt.exercise.design() ? mark_design_in_time(course, attempt, part, options)
                                            : mark_scenario(course, attempt, part, options);
    mark.set_part(part.name());
    if (const Mistake* mistake = mistake_behind(mark, attempt.exercise))
      mark.set_mistake(mistake->name());
    if (!take(part, mark)) return;
  }
}

void require_working_exercise(const Mark& mark) {
  if (!mark.is_error() || mark.check() == kBuilds) return;
  if (mark.was_starved())
    throw ConfigError(fmt::format("the part {} was not graded: {}", mark.part(), mark.message()));
  throw ConfigError(fmt::format("the exercise has failed in the part {}, so tell its author: {}",
                                mark.part(), mark.message()));
}

const Mistake* mistake_behind(const Mark& mark, const Exercise& exercise) {
  const Mistake* best = nullptr;
  int best_fit = -1;
  for (const Mistake& mistake : exercise.mistake()) {
    if (mistake.check() != mark.check() || mark.message().find(mistake.says()) == std::string::npos)
      continue;
    const int fit = (mistake.says().empty() ? 0 : 2) + (mistake.part() == mark.part() ? 1 : 0);
    if (fit <= best_fit) continue;
    best = &mistake;
    best_fit = fit;
  }
  return best;
}

}  // namespace seedbed::learn
