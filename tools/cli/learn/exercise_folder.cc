#include "tools/cli/learn/exercise_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "sim/learn/part_runs.h"
#include "sim/os/process/command.h"
#include "tools/cli/learn/excerpt.h"
#include "tools/cli/learn/spellings.h"

namespace seedbed::learn {
namespace {

namespace fs = std::filesystem;

// Calls `visit` with each role and checker that has a command of its own.
template <class Visit>
void for_own_programs(run::Scenario& data, const Visit& visit) {
  for (run::Role& role : *data.mutable_role()) {
    if (!role.command().empty()) visit(role);
  }
  for (run::CheckerProgram& checker : *data.mutable_checker()) visit(checker);
}

fs::path within_exercise(const Assignment& assignment, const fs::path& path) {
  return fs::absolute(path).lexically_normal().lexically_relative(
      fs::absolute(assignment.exercise_folder).lexically_normal());
}

bool is_file_name(const std::string& name) {
  return !name.empty() && !name.starts_with('.') && name.find('/') == std::string::npos;
}

// These functions throw ConfigError for the first mistake that they find.
void check_scenario(const Course& course, const Assignment& assignment, const Part& part) {
  const fs::path file = assignment.exercise_folder / scenario_file(part.name());
  const auto refuse = [&](const std::string& what) {
    throw ConfigError(fmt::format("{}: {}", file.string(), what));
  };
  if (!fs::exists(file)) refuse(fmt::format("is missing, and the part {} needs it", part.name()));
  if (assignment.exercise.design()) {
    run::Scenario story;
    return read_message(file, &story);
  }
  run::Scenario data = load_scenario(course, assignment, part).data;
  const auto has_command = [](const run::Role& role) { return !role.command().empty(); };
  if (!data.role().empty() && std::all_of(data.role().begin(), data.role().end(), has_command))
    refuse("every role has a command: leave it out of the role that runs the learner's program");
  if (data.real_time()) refuse("runs in real time cannot be repeated, so they cannot be graded");
  for_own_programs(data, [&](const auto& program) {
    const fs::path directory = within_exercise(assignment, program.directory());
    if (directory.empty() || *directory.begin() != "scenarios") {
      refuse(fmt::format("`{}` starts outside of scenarios/, which is all that learners get",
                         program.command()));
    }
    const std::string complaint = complaint_about({program.command(), program.directory()});
    if (!complaint.empty()) refuse(complaint);
  });
}

// The mistakes in the fields that only questions have.
std::vector<std::string> mistakes_in_questions(const Assignment& assignment) {
  const Exercise& exercise = assignment.exercise;
  std::vector<std::string> found;
  const auto expect = [&](bool holds, const std::string& otherwise) {
    if (!holds) found.push_back(otherwise);
  };
  const auto varies = [](const std::string& line) {
    return line.find("{seed}") != std::string::npos;
  };
  expect(!exercise.per_student() || std::ranges::any_of(exercise.prepare(), varies),
         "`per_student` needs a `prepare` with {seed} in it");
  expect(exercise.per_student() ||
             (exercise.variable().empty() && exercise.prepare_without_student().empty()),
         "`variable` and `prepare_without_student` need `per_student: true`");
  for (const Variable& variable : exercise.variable()) {
    expect(
        !variable.name().empty() && variable.name() != "seed" && variable.min() <= variable.max(),
        fmt::format("the variable '{}' needs a name of its own, and a `min` up to its `max`",
                    variable.name()));
  }
  int64_t points_without_student = 0;
  for (const Part& part : exercise.part()) {
    points_without_student += part.points_without_student();
    const Answer& answer = part.answer();
    expect(answer.unit().empty() || is_unit(answer.unit()),
           fmt::format("the part '{}' has the unknown unit '{}'", part.name(), answer.unit()));
    expect(!is_about_excerpt(answer) || exercise.per_student(),
           fmt::format("the part '{}' needs `per_student: true`, to search for a run that suits it",
                       part.name()));
  }
  expect(exercise.prepare_without_student().empty() ||
             points_without_student == assignment.max_points(),
         "`points_without_student` must add up to the same total as `points`");
  return found;
}

// The mistakes within exercise.textproto.
std::vector<std::string> mistakes_in_fields(const Course& course, const Assignment& assignment) {
  const Exercise& exercise = assignment.exercise;
  std::vector<std::string> found;
  const auto expect = [&](bool holds, const std::string& otherwise) {
    const fs::path file = assignment.exercise_folder / kExerciseFile;
    if (!holds) found.push_back(fmt::format("{}: {}", file.string(), otherwise));
  };
  expect(is_file_name(assignment.name), "its `name` must be a name for a folder");
  expect(assignment.max_points() > 0, "no part has points");
  std::set<std::string> parts;
  for (const Part& part : exercise.part()) {
    const std::string subject = fmt::format("the part '{}' ", part.name());
    expect(is_file_name(part.name()), subject + "needs a name that a file can have");
    expect(parts.insert(part.name()).second, subject + "appears twice");
    expect(part.points() >= 0, subject + "has negative points");
    expect(part.seeds() > 0 || assignment.has_questions(), subject + "needs `seeds` of 1 or more");
    expect(part.has_answer() || !assignment.has_questions(), subject + "needs an `answer`");
    expect(!part.requirement().empty() || !exercise.design(), subject + "needs a `requirement`");
  }
  for (const std::string& mistake : mistakes_in_questions(assignment)) expect(false, mistake);
  for (const Mistake& mistake : exercise.mistake()) {
    const std::string subject = fmt::format("the mistake '{}' ", mistake.name());
    expect(!mistake.name().empty() && !mistake.check().empty() && !mistake.hint().empty(),
           subject + "needs a `name`, a `check` and a `hint`");
    expect(mistake.part().empty() || parts.contains(mistake.part()),
           subject + fmt::format("names the part '{}', which does not exist", mistake.part()));
  }
  const std::vector<std::string> known = course.languages();
  for (const auto* names : {&exercise.language(), &exercise.library()}) {
    for (const std::string& name : *names) {
      expect(std::count(known.begin(), known.end(), name) > 0,
             fmt::format("'{}' is no language (seedbed learn list)", name));
    }
  }
  return found;
}

}  // namespace

Scenario load_scenario(const Course& course, const Assignment& assignment, const Part& part) {
  const fs::path file = assignment.exercise_folder / scenario_file(part.name());
  return scenario_of_part(assignment.exercise, read_text(file), assignment.name + "/" + part.name(),
                          file, course.context().protocols);
}

void move_programs(run::Scenario& data, const Assignment& assignment, const fs::path& copy) {
  for_own_programs(data, [&](auto& program) {
    program.set_directory((copy / within_exercise(assignment, program.directory())).string());
  });
}

std::vector<std::string> mistakes_in(const Course& course, const Assignment& assignment) {
  std::vector<std::string> found = mistakes_in_fields(course, assignment);
  const auto note_error = [&](const std::function<void()>& check) {
    try {
      check();
    } catch (const ConfigError& error) {
      found.emplace_back(error.what());
    }
  };
  const fs::path& folder = assignment.exercise_folder;
  note_error([&] { read_text(folder / "README.md"); });
  if (assignment.exercise.design()) note_error([&] { read_text(folder / kDesignFile); });
  for (const Part& part : assignment.exercise.part()) {
    if (is_file_name(part.name()) && !assignment.has_questions())
      note_error([&] { check_scenario(course, assignment, part); });
  }
  for (const fs::path& file : files_of_scenarios(assignment)) {
    if (fs::is_regular_file(fs::symlink_status(folder / file))) continue;
    found.push_back(fmt::format("{}: is a link or a special file: learners get only ordinary files",
                                (folder / file).string()));
  }
  return found;
}

void require_usable(const Course& course, const Assignment& assignment) {
  if (assignment.in_course) return;
  const std::vector<std::string> mistakes = mistakes_in(course, assignment);
  if (!mistakes.empty()) throw ConfigError(mistakes.front());
}

std::vector<fs::path> files_of_scenarios(const Assignment& assignment) {
  const fs::path folder = assignment.exercise_folder / "scenarios";
  std::vector<fs::path> files;
  if (!fs::is_directory(folder)) return files;
  for (fs::recursive_directory_iterator entry(folder); entry != end(entry); ++entry) {
    const std::string name = entry->path().filename();
    if (name.starts_with('.') || name == "__pycache__") {
      entry.disable_recursion_pending();
    } else if (!fs::is_directory(entry->symlink_status())) {
      files.push_back("scenarios" / entry->path().lexically_relative(folder));
    }
  }
  std::sort(files.begin(), files.end());
  return files;
}

Assignment copy_exercise(const Course& course, const Assignment& assignment,
                         const fs::path& folder) {
  const fs::path& from = assignment.exercise_folder;
  std::vector<fs::path> files = files_of_scenarios(assignment);
  files.emplace_back("README.md");
  if (assignment.exercise.design()) files.emplace_back(kDesignFile);
  for (const fs::path& file : files) {
    fs::create_directories((folder / file).parent_path());
    fs::copy_file(from / file, folder / file);
  }
  for (const std::string& language : assignment.exercise.library())
    add_library(course, language, folder / "scenarios");
  // Without the teacher's comments, and with the name, since the copy's folder has another.
  Exercise exercise;
  read_message(from / kExerciseFile, &exercise);
  exercise.set_name(assignment.name);
  write_message(folder / kExerciseFile, exercise);
  Assignment copy = assignment;
  copy.exercise_folder = folder;
  return copy;
}

void add_library(const Course& course, const std::string& language, const fs::path& folder) {
  const Language description = course.language(language);
  for (const std::string& file : description.library()) {
    if (!fs::exists(folder / file))
      write_text(folder / file, read_text(course.folder_of_language(language) / file));
  }
}

}  // namespace seedbed::learn
