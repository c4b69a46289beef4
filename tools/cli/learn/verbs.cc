// seedbed learn: its subcommands and their options.
#include "tools/cli/learn/verbs.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <thread>

#include "tools/cli/common/arguments.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/solutions.h"

namespace seedbed {
namespace learn {
namespace {

struct LearnArguments {
  std::optional<std::string> exercise;
  std::optional<std::string> language;
  std::optional<std::string> folder;
  std::vector<std::string> submissions;
  std::optional<std::string> solutions;
  std::optional<std::string> key_file;
  std::optional<std::string> seeds;
  std::optional<std::string> jobs;
  std::string build_limit = "2m";
  std::string time_limit = "5m";
  bool once = false;
  bool json = false;
  GradeOptions grade;
};

GradeOptions grade_options(const LearnArguments& arguments) {
  GradeOptions options = arguments.grade;
  MarkingOptions& marking = options.batch.marking;
  options.json = arguments.json;
  std::optional<std::string>& key = marking.key;
  if (arguments.key_file) key = read_text(*arguments.key_file);
  if (key) {
    key->erase(key->find_last_not_of(" \t\n") + 1).erase(0, key->find_first_not_of(" \t\n"));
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

int carry_out(const std::string& word, const LearnArguments& arguments, const Context& context) {
  const Course course(context);
  if (word == "list") return list_exercises(course, arguments.json);
  if (word == "watch" || word == "hint") {
    const Attempt attempt = open_usable(course, arguments.folder.value_or("."));
    return word == "hint" ? give_hint(course, attempt)
                          : watch_attempt(course, attempt, arguments.once);
  }
  if (!arguments.exercise) return grade_own_folder(course, arguments);
  const Assignment assignment = course.find(*arguments.exercise);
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
  if (word == "start") return start_exercise(course, assignment, arguments.language, folder);
  if (word == "handout") return write_handout(course, assignment, folder);
  return grade_class(
      course, assignment,
      arguments.submissions.empty() ? std::vector<std::string>{"."} : arguments.submissions,
      grade_options(arguments));
}

// The options of `grade` and `verify`. Some of them need the option `exercise`.
void add_marking_options(CLI::App& word, LearnArguments& arguments, CLI::Option* exercise) {
  CLI::Option* key = word.add_option("--key", arguments.grade.batch.marking.key,
                                     "The course's secret, from which hidden seeds come")
                         ->type_name("TEXT");
  word.add_option("--key-file", arguments.key_file, "The same, from a file")
      ->type_name("FILE")
      ->excludes(key);
  word.add_option("--seeds", arguments.seeds, "For each scenario [as the exercise says]")
      ->type_name("N");
  word.add_option("--jobs", arguments.jobs, "Solutions that are graded at once [one for each core]")
      ->type_name("N")
      ->needs(exercise);
  word.add_option("--build-limit", arguments.build_limit, "Processor time for one build [2m]")
      ->type_name("TIME")
      ->needs(exercise);
  word.add_option("--time-limit", arguments.time_limit, "Processor time for one part [5m]")
      ->type_name("TIME")
      ->needs(exercise);
}

void add_grade_options(CLI::App& grade, LearnArguments& arguments) {
  grade.add_option("DIR", arguments.submissions, "The folder of each submission [.]");
  CLI::Option* exercise =
      grade
          .add_option("--exercise", arguments.exercise,
                      "Grade a class by this exercise: a name, or the teacher's folder")
          ->type_name("NAME");
  add_marking_options(grade, arguments, exercise);
  grade.add_flag("--reveal", arguments.grade.batch.marking.record,
                 "Name the seeds that fail, and write their reproducers");
  grade.add_option("--junit", arguments.grade.junit, "Write the grade there as JUnit's XML")
      ->type_name("FILE");
  grade.add_option("--csv", arguments.grade.csv, "Write a row for each submission there")
      ->type_name("FILE")
      ->needs(exercise);
  grade.add_option("--gradescope", arguments.grade.gradescope, "Write Gradescope's results.json")
      ->type_name("FILE")
      ->needs(exercise);
}

void add_words(CLI::App& verb, LearnArguments& arguments) {
  CLI::App& list = *verb.add_subcommand("list", "The exercises, and the languages");
  CLI::App& start = *verb.add_subcommand("start", "Make a folder with a story and a skeleton");
  CLI::App& watch = *verb.add_subcommand("watch", "Test at every save, and show the first failure");
  CLI::App& hint = *verb.add_subcommand("hint", "The next of four hints on the last failure");
  CLI::App& grade = *verb.add_subcommand("grade", "Points for each scenario, also for a class");
  CLI::App& verify = *verb.add_subcommand("verify", "Test an exercise against its solutions");
  CLI::App& handout = *verb.add_subcommand("handout", "Copy an exercise without its solutions");
  start.add_option("NAME", arguments.exercise, "An exercise, or the folder of one")->required();
  start.add_option("--lang", arguments.language, "One that `learn list` names [python]")
      ->type_name("L");
  start.add_option("--dir", arguments.folder, "The folder to make [NAME]")->type_name("DIR");
  for (CLI::App* word : {&watch, &hint})
    word->add_option("DIR", arguments.folder, "The folder of the exercise [.]");
  watch.add_flag("--once", arguments.once, "Test once, and end");
  add_grade_options(grade, arguments);
  add_marking_options(verify, arguments,
                      verify.add_option("FOLDER", arguments.exercise, "The exercise")->required());
  verify.add_option("--solutions", arguments.solutions, "Their folder [FOLDER/solutions]")
      ->type_name("DIR");
  handout.add_option("FOLDER", arguments.exercise, "The exercise")->required();
  handout.add_option("DIR", arguments.folder, "The folder to make")->required();
  for (CLI::App* word : {&list, &grade}) word->add_flag("--json", arguments.json, "JSON on stdout");
}

}  // namespace
}  // namespace learn

void add_learn(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<learn::LearnArguments>();
  CLI::App& verb = add_verb(
      app, "learn", "Exercises in your language, with hints and grades",
      "  seedbed learn start echo --lang python\n"
      "  seedbed learn watch echo\n"
      "  seedbed learn grade class/* --exercise echo --key-file course.key --csv grades.csv");
  verb.require_subcommand(0, 1);
  learn::add_words(verb, *arguments);
  verb.callback([=, &context, &verb] {
    const auto words = verb.get_subcommands();
    const std::string word = words.empty() ? "list" : words.front()->get_name();
    *chosen = [=, &context] { return learn::carry_out(word, *arguments, context); };
  });
}

}  // namespace seedbed
