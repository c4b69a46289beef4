// seedbed learn: its words and their options.
#include "tools/cli/learn/verbs.h"

#include <memory>

#include "tools/cli/common/arguments.h"

namespace seedbed {
namespace learn {
namespace {

struct LearnArguments {
  std::string exercise;
  std::string language = "python";
  std::optional<std::string> folder;
  std::optional<std::string> key_file;
  std::optional<std::string> seeds;
  bool once = false;
  bool json = false;
  GradeOptions grade;
};

GradeOptions grade_options(const LearnArguments& arguments) {
  GradeOptions options = arguments.grade;
  options.json = arguments.json;
  std::optional<std::string>& key = options.marking.key;
  if (arguments.key_file) key = read_text(*arguments.key_file);
  if (key) {
    key->erase(key->find_last_not_of(" \t\n") + 1).erase(0, key->find_first_not_of(" \t\n"));
    if (key->empty())
      throw ConfigError("the key of the course is empty: choose a long secret text");
  }
  if (arguments.seeds)
    options.marking.seeds = parse_count("--seeds", *arguments.seeds, 1, 1'000'000);
  return options;
}

int carry_out(const std::string& word, const LearnArguments& arguments, const Context& context) {
  const Course course(context);
  if (word == "list") return list_exercises(course, arguments.json);
  if (word == "start") {
    Submission submission;
    submission.set_exercise(arguments.exercise);
    submission.set_language(arguments.language);
    return start_exercise(course, submission, arguments.folder.value_or(arguments.exercise));
  }
  const Attempt attempt = course.open(arguments.folder.value_or("."));
  if (word == "watch") return watch_attempt(course, attempt, arguments.once);
  if (word == "hint") return give_hint(course, attempt);
  return grade_attempt(course, attempt, grade_options(arguments));
}

void add_words(CLI::App& verb, LearnArguments& arguments) {
  CLI::App& list = *verb.add_subcommand("list", "The exercises, and the languages");
  CLI::App& start = *verb.add_subcommand("start", "Make a folder with a story and a skeleton");
  CLI::App& watch = *verb.add_subcommand("watch", "Test at every save, and show the first failure");
  CLI::App& hint = *verb.add_subcommand("hint", "The next of four hints on the last failure");
  CLI::App& grade = *verb.add_subcommand("grade", "Points for each scenario");
  start.add_option("NAME", arguments.exercise, "An exercise")->required();
  start.add_option("--lang", arguments.language, "One that `learn list` names [python]")
      ->type_name("L");
  start.add_option("--dir", arguments.folder, "The folder to make [NAME]")->type_name("DIR");
  for (CLI::App* word : {&watch, &hint, &grade})
    word->add_option("DIR", arguments.folder, "The folder of the exercise [.]");
  watch.add_flag("--once", arguments.once, "Test once, and end");
  CLI::Option* key = grade
                         .add_option("--key", arguments.grade.marking.key,
                                     "The course's secret, from which hidden seeds come")
                         ->type_name("TEXT");
  grade.add_option("--key-file", arguments.key_file, "The same, from a file")
      ->type_name("FILE")
      ->excludes(key);
  grade.add_flag("--reveal", arguments.grade.marking.record,
                 "Name the seeds that fail, and write their reproducers");
  grade.add_option("--seeds", arguments.seeds, "For each scenario [as the exercise says]")
      ->type_name("N");
  grade.add_option("--junit", arguments.grade.junit, "Write the grade there as JUnit's XML")
      ->type_name("FILE");
  for (CLI::App* word : {&list, &grade}) word->add_flag("--json", arguments.json, "JSON on stdout");
}

}  // namespace
}  // namespace learn

void add_learn(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<learn::LearnArguments>();
  CLI::App& verb = add_verb(app, "learn", "Exercises in your language, with hints and grades",
                            "  seedbed learn start echo --lang python\n"
                            "  seedbed learn watch echo\n"
                            "  seedbed learn grade echo --key-file course.key --json");
  verb.require_subcommand(0, 1);
  learn::add_words(verb, *arguments);
  verb.callback([=, &context, &verb] {
    const auto words = verb.get_subcommands();
    const std::string word = words.empty() ? "list" : words.front()->get_name();
    *chosen = [=, &context] { return learn::carry_out(word, *arguments, context); };
  });
}

}  // namespace seedbed
