#include "tools/cli/learn/course.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <map>

#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/os/process/temporary_root.h"
#include "sim/run/suggest.h"
#include "sim/run/text_error.h"
#include "tools/cli/common/selection.h"

namespace seedbed::learn {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLanguageFile = "language.textproto";

std::vector<std::string> folders_with(const fs::path& parent, const char* file) {
  std::vector<std::string> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(parent)) {
    if (fs::exists(entry.path() / file)) names.push_back(entry.path().filename());
  }
  std::sort(names.begin(), names.end());
  return names;
}

void require_among(std::string_view what, const std::string& name,
                   const std::vector<std::string>& known) {
  if (std::count(known.begin(), known.end(), name) == 0)
    throw ConfigError(unknown_name(what, name, known, "seedbed learn list"));
}

}  // namespace

int64_t Assignment::max_points() const {
  int64_t points = 0;
  for (const Part& part : exercise.part()) points += part.points();
  return points;
}

Exercise exercise_for(Exercise exercise, const std::string& student) {
  if (!student.empty() || exercise.prepare_without_student().empty()) return exercise;
  exercise.set_per_student(false);
  *exercise.mutable_prepare() = exercise.prepare_without_student();
  google::protobuf::RepeatedPtrField<Part> parts;
  parts.Swap(exercise.mutable_part());
  for (Part& part : parts) {
    part.set_points(part.points_without_student());
    if (part.points() > 0) *exercise.add_part() = part;
  }
  return exercise;
}

void Attempt::set_student(const std::string& name) {
  exercise = exercise_for(exercise, name);
  student.clear();
  if (exercise.per_student()) student = name.empty() ? kDefaultStudent : name;
}

Course::Course(const Context& context) : context_(context) {
  std::vector<fs::path> roots;
  for (const fs::path scenarios : context.program.scenario_directories) {
    if (!scenarios.empty()) roots.push_back(scenarios.parent_path());
  }
  roots.push_back(fs::path(context.executable).parent_path() / "../share/seedbed");
  const auto found = std::find_if(roots.begin(), roots.end(), [](const fs::path& root) {
    return fs::is_directory(root / "exercises");
  });
  if (found == roots.end()) throw ConfigError("no exercises came with this program");
  root_ = fs::canonical(*found);
}

std::vector<std::string> Course::exercises() const {
  std::vector<std::string> names = folders_with(root_ / "exercises", kExerciseFile);
  std::map<std::string, int> places;
  for (const std::string& name : names) places[name] = load_from_course(name).exercise.place();
  std::stable_sort(names.begin(), names.end(),
                   [&](const auto& a, const auto& b) { return places[a] < places[b]; });
  return names;
}

std::vector<std::string> Course::languages() const {
  return folders_with(root_ / "nodes", kLanguageFile);
}

Language Course::language(const std::string& name) const {
  require_among("language", name, languages());
  Language language;
  read_message(folder_of_language(name) / kLanguageFile, &language);
  return language;
}

Exercise Course::common() const {
  Exercise common;
  read_message(root_ / "exercises/common.textproto", &common);
  return common;
}

Assignment Course::load(const fs::path& folder) const {
  if (!fs::exists(folder / kExerciseFile)) {
    throw ConfigError(fmt::format("'{}' is not the folder of an exercise: it has no {}",
                                  folder.string(), kExerciseFile));
  }
  Assignment assignment{.exercise_folder = folder};
  Exercise& exercise = assignment.exercise;
  read_message(folder / kExerciseFile, &exercise);
  exercise.MergeFrom(common());
  assignment.name = exercise.name().empty() ? name_of_folder(folder) : exercise.name();
  return assignment;
}

Assignment Course::load_from_course(const std::string& name) const {
  require_among("exercise", name, folders_with(root_ / "exercises", kExerciseFile));
  Assignment assignment = load(root_ / "exercises" / name);
  assignment.in_course = true;
  return assignment;
}

Assignment Course::find(const std::string& name_or_folder) const {
  const bool is_folder = name_or_folder.find('/') != std::string::npos ||
                         (fs::is_directory(name_or_folder) &&
                          !fs::exists(root_ / "exercises" / name_or_folder / kExerciseFile));
  return is_folder ? load(name_or_folder) : load_from_course(name_or_folder);
}

Attempt Course::attempt(const Assignment& assignment, const std::string& language_name,
                        const fs::path& folder) const {
  Attempt attempt{assignment, folder, {}, {}};
  attempt.set_student(kDefaultStudent);
  if (!attempt.has_program()) return attempt;
  attempt.language_name = language_name;
  attempt.language = language(language_name);
  std::vector<std::string> allowed(assignment.exercise.language().begin(),
                                   assignment.exercise.language().end());
  if (allowed.empty()) {
    allowed = languages();
    // A solution written against Env runs inside the grader's process, so it must be trusted.
    if (!assignment.in_course) std::erase(allowed, "env");
  }
  if (std::count(allowed.begin(), allowed.end(), language_name) == 0) {
    throw ConfigError(fmt::format("{} cannot be solved in {}: its languages are {}",
                                  assignment.name, language_name, join_with(allowed, ", ")));
  }
  return attempt;
}

Attempt Course::open(const fs::path& folder) const {
  if (!fs::exists(folder / kSubmissionFile)) {
    throw ConfigError(
        fmt::format("there is no exercise in '{}': name its folder, or begin one with {}",
                    folder.string(), command("start", "echo")));
  }
  Submission submission;
  read_message(folder / kSubmissionFile, &submission);
  Attempt opened = attempt(
      submission.has_copy() ? load(folder / kCopyFolder) : load_from_course(submission.exercise()),
      submission.language(), folder);
  opened.set_student(submission.student());
  opened.candidate = submission.candidate();
  return opened;
}

std::string Course::command(std::string_view verb, const std::string& argument) const {
  return fmt::format("{} learn {}{}", context_.called, verb,
                     argument == "." ? "" : " " + shell_word(argument));
}

fs::path scenario_file(const std::string& part) {
  return fmt::format("scenarios/{}{}", part, kScenarioSuffix);
}

std::string name_of_folder(const fs::path& folder) {
  return (fs::absolute(folder.empty() ? "." : folder) / "")
      .lexically_normal()
      .parent_path()
      .filename();
}

// A student's answers count also if an editor has saved an accent in another encoding.
std::string read_text(const fs::path& path) {
  std::string text = plain_text(read_file(path));
  if (text.find('\0') != std::string::npos)
    throw ConfigError(path.string() + ": is no text, or UTF-16 without a mark: save it as UTF-8");
  return text;
}

void read_message(const fs::path& path, google::protobuf::Message* message) {
  FirstError error(path.native());
  TextParser parser(error);
  if (!parser.ParseFromString(read_text(path), message)) throw ConfigError(error.text);
}

void write_text(const fs::path& path, std::string_view text) {
  if (path.has_parent_path()) fs::create_directories(path.parent_path());
  OutputFile file(path, OutputKind::kOwn, OutputFile::Content::kVerbatim);
  file.write(text);
  file.commit();
}

void write_message(const fs::path& path, const google::protobuf::Message& message) {
  std::string text;
  CHECK(google::protobuf::TextFormat::PrintToString(message, &text));
  write_text(path, text);
}

ScratchFolder::ScratchFolder() : path_(fs::absolute(make_exec_folder())) {}

ScratchFolder::~ScratchFolder() { remove_tree(path_); }

}  // namespace seedbed::learn
