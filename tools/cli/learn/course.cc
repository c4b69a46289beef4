#include "tools/cli/learn/course.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cstdio>
#include <map>

#include "sim/run/suggest.h"
#include "sim/run/text_error.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/selection.h"

namespace seedbed::learn {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExerciseFile = "exercise.textproto";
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
  for (const std::string& name : names) places[name] = exercise(name).place();
  std::stable_sort(names.begin(), names.end(),
                   [&](const auto& a, const auto& b) { return places[a] < places[b]; });
  return names;
}

std::vector<std::string> Course::languages() const {
  return folders_with(root_ / "nodes", kLanguageFile);
}

Exercise Course::exercise(const std::string& name) const {
  require_among("exercise", name, folders_with(root_ / "exercises", kExerciseFile));
  Exercise exercise;
  Exercise common;
  read_message(folder_of(name) / kExerciseFile, &exercise);
  read_message(root_ / "exercises/common.textproto", &common);
  exercise.MergeFrom(common);
  return exercise;
}

Attempt Course::attempt(const Submission& submission, const fs::path& folder) const {
  Attempt attempt{
      .folder = folder, .name = submission.exercise(), .exercise = exercise(submission.exercise())};
  if (attempt.has_program()) {
    require_among("language", submission.language(), languages());
    attempt.language_name = submission.language();
    read_message(root_ / "nodes" / submission.language() / kLanguageFile, &attempt.language);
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
  return attempt(submission, folder);
}

std::string Course::command(std::string_view verb, const std::string& argument) const {
  return fmt::format("{} learn {}{}", context_.called, verb,
                     argument == "." ? "" : " " + shell_word(argument));
}

fs::path scenario_file(const std::string& part) {
  return fmt::format("scenarios/{}{}", part, kScenarioSuffix);
}

std::string read_text(const fs::path& path) {
  std::string text = read_file(path);
  if (text.find('\0') != std::string::npos)
    throw ConfigError(path.string() + ": is UTF-16, or no text: save it as UTF-8");
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  if (text.find('\n') == std::string::npos) std::replace(text.begin(), text.end(), '\r', '\n');
  std::erase(text, '\r');
  return text;
}

void read_message(const fs::path& path, google::protobuf::Message* message) {
  FirstError error(path.native());
  google::protobuf::TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  if (!parser.ParseFromString(read_text(path), message)) throw ConfigError(error.text);
}

void write_text(const fs::path& path, std::string_view text) {
  if (path.has_parent_path()) fs::create_directories(path.parent_path());
  OutputFile file(path);
  file.write(text);
  file.commit();
}

void write_message(const fs::path& path, const google::protobuf::Message& message) {
  std::string text;
  CHECK(google::protobuf::TextFormat::PrintToString(message, &text));
  write_text(path, text);
}

Finished run_in(const fs::path& folder, const std::string& line) {
  const std::string whole =
      fmt::format("cd {} && {{ {}; }} </dev/null", shell_word(fs::absolute(folder).string()), line);
  std::FILE* const pipe = popen(whole.c_str(), "r");
  if (pipe == nullptr) throw std::system_error(errno, std::generic_category(), "sh");
  Finished finished;
  for (int c = 0; (c = std::fgetc(pipe)) != EOF;) finished.output += static_cast<char>(c);
  finished.succeeded = pclose(pipe) == 0;
  return finished;
}

}  // namespace seedbed::learn
