#include "tools/cli/learn/marking.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/core/crash/last_words.h"
#include "sim/driver/load/program_files.h"
#include "sim/learn/part_runs.h"
#include "sim/os/process/child.h"
#include "sim/os/process/command.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/native/private_project.h"
#include "sim/os/process/native/tool_caches.h"
#include "sim/os/process/variables.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/learn/design.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/questions.h"

namespace seedbed::learn {
namespace {

constexpr size_t kBuildMemoryBytes = size_t{4} << 30;
constexpr size_t kBuildOutputKept = 16 << 10;

// Calls `work` in a child process, because the submission's C++ may crash it.
Mark mark_in_child(const std::function<Mark()>& work,
                   std::optional<std::chrono::milliseconds> limit, const Mark& if_late) {
  const auto serialized_mark = [&] {
    become_child();
    try {
      return work().SerializeAsString();
    } catch (const std::runtime_error& error) {
      return grading_error(error.what()).SerializeAsString();
    }
  };
  const std::optional<std::string> bytes = result_in_fork(serialized_mark, limit);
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

// Changes the environment, so it needs a process of its own. It builds in the working directory.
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
    Child shell({.line = R"(sh -c 'eval "$SEEDBED_BUILD"')"},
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

// A build script of the submission may do anything, so only the folder `build` is kept. Changes the
// working directory.
Mark run_private_build(const Course& course, const Attempt& attempt) {
  const std::filesystem::path folder = canonical(attempt.folder);
  std::filesystem::current_path(folder);
  PrivateProject project({.root = folder,
                          .caches = caches_of_tool("xdg", variables_of_process()),
                          .kept = {folder / "build"}});
  Mark mark;
  CHECK(mark.ParseFromString(
      project.run([&] { return run_build(course, attempt).SerializeAsString(); })));
  return mark;
}

Mark mark_scenario(const Course& course, const Attempt& attempt, const Part& part,
                   const MarkingOptions& options) {
  Scenario scenario = load_scenario(course, attempt, part);
  run_learners_program(scenario, attempt.language, attempt.folder);
  note_obstacle(scenario);
  const Grader grader{
      .revision = course.context().program.revision,
      .style = {.colour = course.context().terminal.colour},
      .relocate = [&](run::Scenario& data) { move_programs(data, attempt, kCopyFolder); }};
  const auto run_seeds = [&] {
    leave_last_words();
    const TurnWatch watch;
    return mark_runs(scenario, part, options, grader);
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

std::optional<Mark> build_failure(const Course& course, const Attempt& attempt,
                                  const MarkingOptions& options) {
  if (!attempt.language.build().empty()) {
    Mark built = mark_in_child(
        [&] { return run_private_build(course, attempt); }, options.build_limit,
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
    assign_to_part(mark, part, attempt.exercise);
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

}  // namespace seedbed::learn
