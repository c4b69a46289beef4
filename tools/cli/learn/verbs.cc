// seedbed learn: its subcommands and their options.
#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/learn/command.h"

namespace seedbed {
namespace learn {
namespace {

// The options of `grade` and `verify`. Some of them need the option `exercise`.
void add_marking_options(CLI::App& word, LearnArguments& arguments, CLI::Option* exercise) {
  start_group(word, "Seeds");
  CLI::Option* key =
      word.add_option("--key", arguments.grade.batch.marking.key,
                      "The course's secret key, from which the hidden seeds are derived")
          ->type_name("TEXT");
  word.add_option("--key-file", arguments.key_file, "Read the secret key from FILE")
      ->type_name("FILE")
      ->excludes(key);
  word.add_option("--seeds", arguments.seeds, "Run N seeds of each scenario [set by the exercise]")
      ->type_name("N");
  start_group(word, "Workers and limits");
  word.add_option("--workers,--jobs", arguments.jobs,
                  "When grading several solutions, grade N at once [one for each core]")
      ->type_name("N");
  word.add_option("--build-limit", arguments.build_limit,
                  "The processor time that one build may take [2m]")
      ->type_name("TIME")
      ->needs(exercise);
  word.add_option("--time-limit", arguments.time_limit,
                  "The processor time that one part of the exercise may take [5m]")
      ->type_name("TIME")
      ->needs(exercise);
}

void add_grade_options(CLI::App& grade, LearnArguments& arguments) {
  grade.add_option("DIR", arguments.submissions, "The folder of each submission [.]");
  start_group(grade, "Grading a class");
  CLI::Option* exercise =
      grade
          .add_option(
              "--exercise", arguments.exercise,
              "Grade all submissions against this exercise: its name, or the teacher's folder")
          ->type_name("NAME");
  CLI::Option* student =
      grade
          .add_option("--student", arguments.student,
                      "Reject the submission unless it answers the questions of this student")
          ->type_name("WHO")
          ->needs(exercise);
  grade
      .add_flag("--match-names", arguments.grade.match_names,
                "Reject each submission whose student is not the name of its folder")
      ->needs(exercise)
      ->excludes(student);
  add_marking_options(grade, arguments, exercise);
  start_group(grade, "Output");
  grade.add_flag("--reveal", arguments.grade.batch.marking.record,
                 "Show the seeds that fail, and write their reproducers");
  grade.add_option("--junit", arguments.grade.junit, "Write the grade to FILE as JUnit XML")
      ->type_name("FILE");
  grade
      .add_option("--csv", arguments.grade.csv,
                  "With --exercise: write a CSV row for each submission to FILE")
      ->type_name("FILE")
      ->needs(exercise);
  grade
      .add_option("--gradescope", arguments.grade.gradescope,
                  "With --exercise: write Gradescope's results.json to FILE")
      ->type_name("FILE")
      ->needs(exercise);
}

void add_words(CLI::App& verb, LearnArguments& arguments) {
  CLI::App& list = *verb.add_subcommand("list", "List the exercises and the languages");
  CLI::App& start =
      *verb.add_subcommand("start", "Create a folder with an exercise's task and starter code");
  CLI::App& watch =
      *verb.add_subcommand("watch", "Test your solution at every save, and show the first failure");
  CLI::App& hint =
      *verb.add_subcommand("hint", "Show the next of four hints about the last failure");
  CLI::App& grade =
      *verb.add_subcommand("grade", "Grade your solution, or the submissions of a class");
  CLI::App& puzzles =
      *verb.add_subcommand("puzzles", "List the puzzles that you can solve in `play`");
  CLI::App& verify =
      *verb.add_subcommand("verify", "Test an exercise against its sample solutions");
  CLI::App& handout =
      *verb.add_subcommand("handout", "Copy an exercise for students, without its solutions");
  for (CLI::App* word : {&list, &start, &watch, &hint, &grade, &puzzles})
    word->group("For students");
  for (CLI::App* word : {&verify, &handout}) word->group("For teachers");
  CLI::Option* puzzle =
      puzzles.add_option("NAME", arguments.puzzle, "Show the task of this puzzle");
  puzzles.add_option("--hints", arguments.hints, "Also show the puzzle's first N hints")
      ->type_name("N")
      ->needs(puzzle);
  start.add_option("NAME", arguments.exercise, "The name of an exercise, or its folder")
      ->required();
  start
      .add_option("--lang", arguments.language,
                  "The language of the starter code (seedbed learn list) [python]")
      ->type_name("L");
  start
      .add_option("--student", arguments.student,
                  "Your name or id, which selects your own run and questions [practice]")
      ->type_name("WHO");
  start.add_option("--dir", arguments.folder, "The folder to create [NAME]")->type_name("DIR");
  for (CLI::App* word : {&watch, &hint})
    word->add_option("DIR", arguments.folder, "The folder of your solution [.]");
  watch.add_flag("--once", arguments.once, "Test once and exit");
  add_grade_options(grade, arguments);
  verify
      .add_option("--solutions", arguments.solutions,
                  "The folder of the sample solutions [FOLDER/solutions]")
      ->type_name("DIR");
  add_marking_options(
      verify, arguments,
      verify.add_option("FOLDER", arguments.exercise, "The folder of the exercise")->required());
  handout.add_option("FOLDER", arguments.exercise, "The folder of the exercise")->required();
  handout.add_option("DIR", arguments.folder, "The folder to create")->required();
  for (CLI::App* word : {&list, &grade})
    word->add_flag("--json", arguments.json, "Print the result as JSON");
}

}  // namespace
}  // namespace learn

void add_learn(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<learn::LearnArguments>();
  CLI::App& verb = add_verb(
      app, "learn", "Solve exercises in your own language, with hints and grades",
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
