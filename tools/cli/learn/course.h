// Course: the exercises and languages that came with the program, and a learner's folder.
// Everything here throws ConfigError on files that are missing or wrong.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "sim/learn/learn.pb.h"
#include "sim/os/process/forked.h"
#include "tools/cli/common/context.h"

namespace seedbed::learn {

inline constexpr const char* kSubmissionFile = "learn.textproto";
inline constexpr const char* kExerciseFile = "exercise.textproto";
inline constexpr const char* kCopyFolder = "exercise";  // in a learner's folder
inline constexpr const char* kAnswersFile = "answers.txt";
inline constexpr const char* kDesignFile = "design.textproto";
// Whose questions a learner gets who gives no name. Reference solutions answer these.
inline constexpr const char* kDefaultStudent = "practice";

// An exercise, and the folder that defines it.
struct Assignment {
  std::filesystem::path exercise_folder;
  std::string name;
  Exercise exercise;       // its own mistakes are followed by those of Course::common()
  bool in_course = false;  // the exercise came with the program

  bool has_program() const { return exercise.prepare().empty() && !exercise.design(); }
  bool has_questions() const { return !exercise.prepare().empty(); }
  int64_t max_points() const;
};

// A learner's folder, and the exercise that it solves.
struct Attempt : Assignment {
  std::filesystem::path folder;
  // Both are empty for an exercise of questions, and for a design.
  std::string language_name;
  Language language;
  std::string student = {};  // empty unless the exercise is `per_student`
  int candidate = 0;         // where the search for the student's run begins (variant.h)

  // `name` is empty if the kSubmissionFile has none. See exercise_for().
  void set_student(const std::string& name);

  std::filesystem::path source() const {
    const char* data_file = exercise.design() ? kDesignFile : kAnswersFile;
    return (folder / (has_program() ? language.source() : data_file)).lexically_normal();
  }
};

// The exercise as it is set for a folder that names `student`. A folder that names none gets the
// exercise's `prepare_without_student` and the parts that go with it, if there are any.
Exercise exercise_for(Exercise exercise, const std::string& student);

class Course {
 public:
  explicit Course(const Context& context);

  const Context& context() const { return context_; }
  const std::filesystem::path& root() const { return root_; }

  // The names of the exercises, in course order.
  std::vector<std::string> exercises() const;
  std::vector<std::string> languages() const;
  Language language(const std::string& name) const;
  std::filesystem::path folder_of_language(const std::string& name) const {
    return root_ / "nodes" / name;
  }
  // The mistakes that can be made in every exercise.
  Exercise common() const;

  // Finds a course exercise by name, or any exercise by folder. A name takes precedence.
  Assignment find(const std::string& name_or_folder) const;
  Attempt attempt(const Assignment& assignment, const std::string& language_name,
                  const std::filesystem::path& folder) const;
  // Opens a folder that `learn start` has made. Its kSubmissionFile names the exercise.
  Attempt open(const std::filesystem::path& folder) const;

  // Formats a command line for a message: "tools/seedbed learn watch echo"
  std::string command(std::string_view verb, const std::string& argument) const;

 private:
  Assignment load(const std::filesystem::path& folder) const;
  Assignment load_from_course(const std::string& name) const;

  const Context& context_;
  std::filesystem::path root_;
};

// "scenarios/crashes.textproto", in an exercise and in a learner's folder.
std::filesystem::path scenario_file(const std::string& part);

// The last component of a path, also of "." and of "name/".
std::string name_of_folder(const std::filesystem::path& folder);

// As UTF-8 with LF. Throws ConfigError.
std::string read_text(const std::filesystem::path& path);
void read_message(const std::filesystem::path& path, google::protobuf::Message* message);
void write_text(const std::filesystem::path& path, std::string_view text);
void write_message(const std::filesystem::path& path, const google::protobuf::Message& message);

// A new folder under TMPDIR, which the destructor removes.
class ScratchFolder {
 public:
  ScratchFolder();
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace seedbed::learn
