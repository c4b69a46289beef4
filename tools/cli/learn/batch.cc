#include "tools/cli/learn/batch.h"

#include <fmt/format.h>
#include <sys/fcntl.h>
#include <sys/poll.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <exception>
#include <map>
#include <regex>
#include <sstream>
#include <system_error>
#include <utility>

#include "sim/core/join.h"
#include "sim/history/printable.h"
#include "sim/os/process/forked.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/learn/exercise_folder.h"
#include "tools/cli/learn/questions.h"
#include "tools/cli/learn/students.h"

namespace seedbed::learn {
namespace {

namespace fs = std::filesystem;

constexpr uintmax_t kMaxSubmissionBytes = uintmax_t{64} << 20;
constexpr size_t kMaxSubmissionFiles = 10'000;
constexpr size_t kMaxReasonColumns = 400;
constexpr std::chrono::seconds kProgressPeriod{10};

Grade grade_with(Grade::Status status, const std::string& reason) {
  Grade grade;
  grade.set_status(status);
  grade.set_reason(std::string(leading_columns(reason, kMaxReasonColumns)));
  return grade;
}

// The folder with the work: `path`, or its only subfolder with work, as after unpacking an archive.
fs::path folder_of_work(const fs::path& path) {
  if (!fs::exists(path)) throw ConfigError("there is no such folder");
  if (!fs::is_directory(path)) throw ConfigError("it is no folder: unpack it, if it is an archive");
  if (fs::exists(path / kSubmissionFile)) return path;
  std::vector<fs::path> found;
  for (const fs::directory_entry& entry : fs::directory_iterator(path)) {
    if (fs::is_directory(entry.symlink_status()) && fs::exists(entry.path() / kSubmissionFile))
      found.push_back(entry.path());
  }
  if (found.size() == 1) return found.front();
  throw ConfigError(found.empty()
                        ? fmt::format("it has no {}, which `learn start` writes", kSubmissionFile)
                        : "it holds the folders of several exercises");
}

// The ordinary files of a submission, without hidden ones and those that Seedbed or a build writes.
// A link could lead to the work of another learner, and reading a pipe could block.
std::vector<fs::path> files_handed_in(const fs::path& folder) {
  std::vector<fs::path> files;
  uintmax_t bytes = 0;
  size_t count = 0;
  for (fs::recursive_directory_iterator entry(folder); entry != end(entry); ++entry) {
    const std::string name = entry->path().filename();
    const bool is_generated = entry.depth() == 0 && (name == "build" || name == "target" ||
                                                     name == "revealed" || name == kCopyFolder);
    if (is_generated || name.starts_with('.') || name == "__pycache__") {
      entry.disable_recursion_pending();
    } else if (fs::is_regular_file(entry->symlink_status())) {
      bytes += entry->file_size();
      files.push_back(entry->path().lexically_relative(folder));
    }
    if (bytes > kMaxSubmissionBytes || ++count > kMaxSubmissionFiles) {
      throw ConfigError(fmt::format("it has more than {} MiB, or more than {} files",
                                    kMaxSubmissionBytes >> 20, kMaxSubmissionFiles));
    }
  }
  return files;
}

// Copies the submission to `copy`. Throws ConfigError if it is no attempt at the assignment.
Attempt copy_submission(const Course& course, const Assignment& assignment, const fs::path& folder,
                        const fs::path& copy) {
  for (const fs::path& file : files_handed_in(folder)) {
    fs::create_directories((copy / file).parent_path());
    fs::copy_file(folder / file, copy / file);
  }
  const auto require = [](const fs::path& file) {
    if (fs::is_regular_file(file)) return;
    throw ConfigError(fmt::format("it has no ordinary file {}", file.filename().string()));
  };
  require(copy / kSubmissionFile);
  Submission submission;
  read_message(copy / kSubmissionFile, &submission);
  if (submission.exercise() != assignment.name) {
    throw ConfigError(fmt::format("it is an attempt at '{}', and not at '{}'",
                                  submission.exercise(), assignment.name));
  }
  Attempt attempt = course.attempt(assignment, submission.language(), copy);
  attempt.set_student(submission.student());
  attempt.candidate = submission.candidate();
  require(attempt.source());
  if (attempt.has_program()) {
    add_library(course, attempt.language_name, copy);
  } else if (attempt.has_questions()) {
    read_answers(attempt.source());  // it must be text
  } else {
    read_text(attempt.source());  // it must be text
  }
  return attempt;
}

// Removes what differs between two gradings: the scratch folder, and where a loop was stopped.
std::string repeatable(std::string text, const fs::path& scratch) {
  for (const char* folder : {"work/", "exercise/", ""}) {
    const std::string path = scratch / folder;
    for (size_t at = 0; (at = text.find(path, at)) != std::string::npos;)
      text.erase(at, path.size());
  }
  static const std::regex kHang(
      R"(hung for \d{1,12} ms of processor time \(([a-z ]{1,40}): [^ ].{0,300}?\)( on |$))");
  return std::regex_replace(text, kHang, "hung ($1)$2");
}

// The first line of a compiler's output that names an error; otherwise the first with a position.
std::string first_build_error(const std::string& output) {
  std::string found;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (line.find("error") != std::string::npos) return line;
    if (found.empty() && line.find(':') != std::string::npos) found = line;
  }
  return found;
}

Grade grade_from(const std::vector<Mark>& marks) {
  const Mark* decisive = nullptr;
  for (const Mark& mark : marks) {
    if (mark.passed()) continue;
    if (decisive == nullptr || (mark.is_error() && !decisive->is_error())) decisive = &mark;
  }
  std::string reason;
  if (decisive != nullptr && decisive->check() == kBuilds) {
    const std::string detail = first_build_error(decisive->explanation());
    reason = decisive->message() + (detail.empty() ? "" : ": " + detail);
  } else if (decisive != nullptr) {
    reason = fmt::format("{}: {}: {}", decisive->part(), decisive->check(), decisive->message());
  }
  const bool is_error = decisive != nullptr && decisive->is_error();
  Grade grade = grade_with(is_error ? Grade::ERROR : Grade::GRADED, reason);
  for (const Mark& mark : marks) *grade.add_mark() = mark;
  return grade;
}

// Writes what --reveal promises into the learner's own folder.
void reveal(const Attempt& attempt, const fs::path& folder, Mark& mark) {
  if (!mark.reproducer().empty()) mark.set_reproducer(write_reproducer(folder, mark));
  if (mark.command().empty()) return;
  const fs::path file = fs::path("build") / scenario_file(mark.part()).filename();
  write_text(folder / file, read_text(attempt.folder / file));
}

// Runs in a worker, which has `scratch` to itself.
Grade grade_entry(const Course& course, const Assignment& assignment, const Entry& entry,
                  const MarkingOptions& options, const fs::path& scratch) {
  fs::create_directories(scratch / "tmp");
  setenv("TMPDIR", (scratch / "tmp").c_str(), 1);
  const Assignment exercise = copy_exercise(course, assignment, scratch / "exercise");
  fs::path folder;
  Attempt attempt;
  try {
    folder = folder_of_work(entry.path);
    attempt = copy_submission(course, exercise, folder, scratch / "work");
    if (entry.required_student) require_student(attempt, *entry.required_student);
  } catch (const ConfigError& error) {
    return grade_with(Grade::REJECTED, repeatable(error.what(), scratch));
  }
  std::vector<Mark> marks;
  mark_attempt(course, attempt, options, [&](const Part& /*part*/, const Mark& given) {
    Mark& mark = marks.emplace_back(given);
    reveal(attempt, folder, mark);
    for (std::string* text :
         {mark.mutable_message(), mark.mutable_explanation(), mark.mutable_command()})
      *text = repeatable(*text, scratch);
    return true;
  });
  Grade grade = grade_from(marks);
  grade.set_language(attempt.language_name);
  grade.set_student(attempt.student);
  return grade;
}

class Batch {
 public:
  Batch(const Course& course, const Assignment& assignment, const BatchOptions& options,
        std::vector<Entry>& entries)
      : course_(course), assignment_(assignment), options_(options), entries_(entries) {}

  void run(const std::function<void()>& on_grade) {
    for (size_t next = 0; finished_ < entries_.size() && !interrupted();) {
      while (next < entries_.size() && workers_.size() < options_.jobs) start(next++);
      for (const size_t index : wait_for_input()) {
        // An interrupt also reaches the workers, whose results then mean nothing.
        const std::string result = workers_.at(index).socket().receive().value_or("");
        if (interrupted()) continue;
        finish(index, result);
        if (on_grade) on_grade();
      }
      if (std::chrono::steady_clock::now() - last_shown_ < kProgressPeriod) continue;
      std::vector<std::string> names;
      names.reserve(workers_.size());
      for (const auto& worker : workers_) names.push_back(entries_[worker.first].name);
      show(fmt::format("still grading {}", join_with(names, ", ")));
    }
  }

 private:
  // All paths have one length, so that a submission's position changes nothing that it sees.
  fs::path folder_of(size_t index) const { return scratch_.path() / fmt::format("{:06}", index); }

  void start(size_t index) {
    const auto serialized_grade = [&] {
      become_child();
      // C++ over Env prints to the streams of its worker.
      const int nowhere = open("/dev/null", O_RDWR | O_CLOEXEC);
      for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(nowhere, stream);
      try {
        return grade_entry(course_, assignment_, entries_[index], options_.marking,
                           folder_of(index))
            .SerializeAsString();
      } catch (const std::exception& error) {
        return grade_with(Grade::ERROR, error.what()).SerializeAsString();
      }
    };
    workers_.try_emplace(index, sending_result_of(serialized_grade));
  }

  // The entries whose workers have sent their grade, or have ended.
  std::vector<size_t> wait_for_input() const {
    constexpr int kTimeoutMs = 500;
    std::vector<pollfd> inputs;
    inputs.reserve(workers_.size());
    for (const auto& worker : workers_)
      inputs.push_back({worker.second.socket().descriptor, POLLIN, 0});
    std::vector<size_t> ready;
    if (poll(inputs.data(), inputs.size(), kTimeoutMs) <= 0) return ready;
    auto input = inputs.begin();
    for (const auto& worker : workers_) {
      if ((input++)->revents != 0) ready.push_back(worker.first);
    }
    return ready;
  }

  void finish(size_t index, const std::string& result) {
    Grade& grade = entries_[index].grade;
    if (!grade.ParseFromString(result) || grade.status() == Grade::INTERRUPTED)
      grade = grade_with(Grade::ERROR, "the process that graded it was killed");
    workers_.erase(index);
    std::error_code ignored;
    fs::remove_all(folder_of(index), ignored);
    ++finished_;
    show(fmt::format("{}: {}", entries_[index].name,
                     grade.status() == Grade::GRADED
                         ? fmt::format("{} of {}", points_of(grade, assignment_.exercise),
                                       assignment_.max_points())
                         : status_word(grade)));
  }

  void show(const std::string& news) {
    fmt::print(stderr, "[{}/{}] {}\n", finished_, entries_.size(), printable(news));
    last_shown_ = std::chrono::steady_clock::now();
  }

  const Course& course_;
  const Assignment& assignment_;
  const BatchOptions& options_;
  std::vector<Entry>& entries_;
  ScratchFolder scratch_;
  std::map<size_t, Forked> workers_;  // by the index of their entry; they end before scratch_ does
  size_t finished_ = 0;
  std::chrono::steady_clock::time_point last_shown_ = std::chrono::steady_clock::now();
};

}  // namespace

void grade_entries(const Course& course, const Assignment& assignment, const BatchOptions& options,
                   std::vector<Entry>& entries, const std::function<void()>& on_grade) {
  Batch(course, assignment, options, entries).run(on_grade);
}

bool has_points(const Grade& grade) {
  return grade.status() == Grade::GRADED || grade.status() == Grade::REJECTED;
}

Exercise exercise_of(const Grade& grade, const Exercise& exercise) {
  return grade.mark().empty() ? exercise : exercise_for(exercise, grade.student());
}

int64_t points_of(const Grade& grade, const Exercise& exercise) {
  const Exercise graded = exercise_of(grade, exercise);
  int64_t points = 0;
  for (int i = 0; i < grade.mark_size() && i < graded.part_size(); ++i)
    points += grade.mark(i).passed() ? graded.part(i).points() : 0;
  return points;
}

std::string status_word(const Grade& grade) {
  switch (grade.status()) {
    case Grade::GRADED: return "graded";
    case Grade::REJECTED: return "rejected";
    case Grade::ERROR: return "error";
    default: return "interrupted";
  }
}

std::string write_reproducer(const fs::path& folder, const Mark& mark) {
  std::string file = fmt::format("revealed/{}.repro", mark.part());
  write_text(folder / file, mark.reproducer());
  return file;
}

}  // namespace seedbed::learn
