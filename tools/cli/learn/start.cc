// seedbed learn list, start and handout.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/learn/starter_files.h"
#include "sim/report/text.h"
#include "tools/cli/common/json.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/questions.h"
#include "tools/cli/learn/verbs.h"

namespace seedbed::learn {
namespace {

std::string language_meant(std::string typed) {
  const std::map<std::string, std::string> other_names{
      {"py", "python"}, {"js", "javascript"}, {"c++", "cpp"}, {"golang", "go"}};
  typed = ascii_lower(typed);
  return other_names.contains(typed) ? other_names.at(typed) : typed;
}

// A scenario that `seedbed run` runs with the learner's program.
std::string learners_scenario(const Course& course, const Attempt& attempt, const Part& part) {
  // Edit the text without parsing it, because this executable may lack the scenario's protocol.
  if (attempt.in_course) {
    return with_learners_command(read_text(attempt.exercise_folder / scenario_file(part.name())),
                                 attempt.language);
  }
  Scenario scenario = load_scenario(course, attempt, part);
  move_programs(scenario.data, attempt, std::filesystem::path("..") / kCopyFolder);
  scenario.data.set_command(attempt.language.command());
  scenario.data.set_directory("..");
  return to_text(scenario);
}

void write_program(const Course& course, const Attempt& attempt) {
  const std::filesystem::path from = course.folder_of_language(attempt.language_name);
  write_text(attempt.source(), filled_skeleton(read_text(from / "skeleton.txt"), attempt.exercise));
  add_library(course, attempt.language_name, attempt.folder);
  for (const Part& part : attempt.exercise.part())
    write_text(attempt.folder / scenario_file(part.name()),
               learners_scenario(course, attempt, part));
}

// The first paragraph below the title.
std::string opening_of(const std::string& story) {
  const size_t gap = story.find("\n\n");
  if (gap == std::string::npos) return "";
  return story.substr(gap + 2, story.find("\n\n", gap + 2) - (gap + 2));
}

bool is_occupied(const std::filesystem::path& folder) {
  return std::filesystem::exists(folder) &&
         !(std::filesystem::is_directory(folder) && std::filesystem::is_empty(folder));
}

std::string files_in(const std::filesystem::path& folder) {
  std::set<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder))
    files.insert(entry.path().filename().string() + (entry.is_directory() ? "/" : ""));
  return fmt::format("in {}: {}", folder.string(), join_with(files, ", "));
}

}  // namespace

int list_exercises(const Course& course, bool json) {
  Json rows = Json::array();
  Page page;
  for (const std::string& name : course.exercises()) {
    const Exercise exercise = course.find(name).exercise;
    rows.push_back(
        {{"exercise", name}, {"title", exercise.title()}, {"parts", exercise.part_size()}});
    page.hanging(fmt::format("{:>3}  {:<18}", rows.size(), name), exercise.title());
  }
  page.blank();
  page.item("languages", fmt::format("{}; env is C++ inside the simulator",
                                     join_with(course.languages(), ", ")));
  page.verbatim("begin:", course.command("start", "echo") + " --lang python");
  page.verbatim("puzzles:", course.context().called + " learn puzzles");
  fmt::print("{}", json ? dump(rows) : page.take());
  return kExitExpected;
}

void write_attempt(const Course& course, const Attempt& attempt) {
  Submission submission;
  if (attempt.has_program()) {
    write_program(course, attempt);
  } else if (attempt.exercise.design()) {
    write_text(attempt.source(), read_text(attempt.exercise_folder / kDesignFile));
  } else {
    submission.set_candidate(write_questions(course, attempt));
  }
  write_text(attempt.folder / "README.md", read_text(attempt.exercise_folder / "README.md"));
  if (!attempt.in_course) copy_exercise(course, attempt, attempt.folder / kCopyFolder);
  submission.set_exercise(attempt.name);
  submission.set_language(attempt.language_name);
  submission.set_has_copy(!attempt.in_course);
  submission.set_student(attempt.student);
  write_message(attempt.folder / kSubmissionFile, submission);
}

int write_handout(const Course& course, const Assignment& assignment,
                  const std::filesystem::path& folder) {
  if (is_occupied(folder))
    throw ConfigError(fmt::format("'{}' exists, and is left as it is", folder.string()));
  copy_exercise(course, assignment, folder);
  Page page;
  page.item("written", files_in(folder));
  page.verbatim("learners:", course.command("start", std::filesystem::path(".") / folder));
  fmt::print("{}", page.take());
  return kExitExpected;
}

int start_exercise(const Course& course, const Assignment& assignment, const StartOptions& options,
                   const std::filesystem::path& folder) {
  const auto& allowed = assignment.exercise.language();
  Attempt attempt = course.attempt(
      assignment,
      language_meant(options.language.value_or(allowed.empty() ? "python" : allowed[0])), folder);
  if (options.student) attempt.set_student(*options.student);
  if (is_occupied(folder)) {
    const bool is_attempt = std::filesystem::exists(folder / kSubmissionFile);
    throw ConfigError(fmt::format(
        "'{}' exists, and is left as it is: name another folder with --dir{}", folder.string(),
        is_attempt ? ", or go on with " + course.command("watch", folder) : ""));
  }
  write_attempt(course, attempt);
  Page page;
  page.hanging(attempt.name + ": ", attempt.exercise.title());
  page.blank();
  page.paragraph(2, opening_of(read_text(folder / "README.md")));
  page.blank();
  page.item("written", files_in(folder));
  if (!attempt.student.empty()) {
    page.item("student", attempt.student +
                             (options.student ? "" : " (in a course, start with --student WHO)"));
  }
  page.verbatim("read", (folder / "README.md").string());
  page.verbatim("edit", attempt.source().string());
  page.item("next:", "# tests your work each time that you save it");
  page.verbatim("", course.command("watch", folder));
  fmt::print("{}", page.take());
  return kExitExpected;
}

}  // namespace seedbed::learn
