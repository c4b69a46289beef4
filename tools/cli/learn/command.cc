#include "tools/cli/learn/command.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "sim/core/strings.h"
#include "sim/history/printable.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/puzzle_file.h"
#include "tools/cli/learn/puzzles.h"
#include "tools/cli/learn/solutions.h"
#include "tools/cli/learn/students.h"

namespace seedbed::learn {
namespace {

GradeOptions grade_options(const LearnArguments& arguments) {
  GradeOptions options = arguments.grade;
  MarkingOptions& marking = options.batch.marking;
  options.json = arguments.json;
  options.student = arguments.student;
  std::optional<std::string>& key = marking.key;
  if (arguments.key_file) key = read_text(*arguments.key_file);
  if (key) {
    key = std::string(without_blanks(*key, " \t\n"));
    if (key->empty())
      throw ConfigError("the key of the course is empty: choose a long secret text");
  }
  if (arguments.seeds) marking.seeds = parse_count("--seeds", *arguments.seeds, 1, 1'000'000);
  if (!arguments.exercise) return options;
  options.batch.jobs = arguments.jobs ? parse_count("--jobs", *arguments.jobs, 1, 1000)
                                      : std::max(1U, std::thread::hardware_concurrency());
  marking.build_limit = parse_duration("--build-limit", arguments.build_limit);
  marking.time_limit = parse_duration("--time-limit", arguments.time_limit);
  return options;
}

// A design may use any protocol. Questions ask a child process, which may build what it needs.
void require_protocols(const Assignment& assignment, const Program& program) {
  if (assignment.has_program()) {
    require_linked("maelstrom", program);
  } else if (assignment.exercise.design() || !can_build_protocols(program)) {
    require_linked(kAllProtocols, program);
  }
}

Attempt open_usable(const Course& course, const std::string& folder) {
  Attempt attempt = course.open(folder);
  require_protocols(attempt, course.context().program);
  require_usable(course, attempt);
  return attempt;
}

void check_student_options(const Assignment& assignment, const LearnArguments& arguments) {
  if (!arguments.student && !arguments.grade.match_names) return;
  if (!assignment.exercise.per_student()) {
    throw ConfigError(fmt::format("{} is the same for every student: leave out {}", assignment.name,
                                  arguments.student ? "--student" : "--match-names"));
  }
  if (!arguments.student) return;
  if (student_key(*arguments.student).empty() ||
      printable(*arguments.student) != *arguments.student)
    throw ConfigError("--student needs a name or an id: a line of UTF-8 with a letter or a digit");
  if (arguments.submissions.size() > 1)
    throw ConfigError("--student is for one submission: grade a class with --match-names");
}

int grade_own_folder(const Course& course, const LearnArguments& arguments) {
  if (arguments.submissions.size() > 1)
    throw ConfigError("to grade several submissions, name their exercise with --exercise");
  const Attempt attempt =
      open_usable(course, arguments.submissions.empty() ? "." : arguments.submissions.front());
  const GradeOptions options = grade_options(arguments);
  // The learner may have changed the copy, so its verdict must not pass for the grade of a course.
  if (!attempt.in_course && (options.batch.marking.key || options.json || options.junit)) {
    throw ConfigError(fmt::format(
        "'{}' has only its own copy of the exercise: name the teacher's folder with --exercise",
        attempt.folder.string()));
  }
  return grade_attempt(course, attempt, options);
}

int print_puzzles(const Course& course, const LearnArguments& arguments) {
  if (!arguments.puzzle) return list_puzzles(course);
  const play::Puzzle puzzle = read_puzzle(course.context(), *arguments.puzzle);
  const uint64_t hints = parse_count("--hints", arguments.hints, 0, puzzle.hint_size());
  return show_puzzle(course, puzzle, static_cast<int>(hints));
}

}  // namespace

int carry_out(const std::string& word, const LearnArguments& arguments, const Context& context) {
  const Course course(context);
  if (word == "list") return list_exercises(course, arguments.json);
  if (word == "puzzles") return print_puzzles(course, arguments);
  if (word == "watch" || word == "hint") {
    const Attempt attempt = open_usable(course, arguments.folder.value_or("."));
    return word == "hint" ? give_hint(course, attempt)
                          : watch_attempt(course, attempt, arguments.once);
  }
  if (!arguments.exercise) return grade_own_folder(course, arguments);
  const Assignment assignment = course.find(*arguments.exercise);
  check_student_options(assignment, arguments);
  const bool only_copies =
      assignment.in_course && !assignment.has_questions() && (word == "start" || word == "handout");
  if (!only_copies) require_protocols(assignment, context.program);
  if (word == "verify") {
    const std::string solutions =
        arguments.solutions.value_or(assignment.exercise_folder / kSolutionsFolder);
    return verify_exercise(course, assignment, solutions, grade_options(arguments).batch);
  }
  require_usable(course, assignment);
  const std::string folder = arguments.folder.value_or(assignment.name);
  if (word == "start") {
    return start_exercise(course, assignment,
                          {.language = arguments.language, .student = arguments.student}, folder);
  }
  if (word == "handout") return write_handout(course, assignment, folder);
  return grade_class(
      course, assignment,
      arguments.submissions.empty() ? std::vector<std::string>{"."} : arguments.submissions,
      grade_options(arguments));
}

}  // namespace seedbed::learn
