// One function per subcommand of `seedbed learn`. Each returns an exit code.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/learn/batch.h"
#include "tools/cli/learn/course.h"
#include "tools/cli/learn/marking.h"

namespace seedbed::learn {

// start.cc
struct StartOptions {
  std::optional<std::string> language;
  std::optional<std::string> student;
};
int list_exercises(const Course& course, bool json);
int start_exercise(const Course& course, const Assignment& assignment, const StartOptions& options,
                   const std::filesystem::path& folder);
// Makes the learner's folder, and prints nothing.
void write_attempt(const Course& course, const Attempt& attempt);
int write_handout(const Course& course, const Assignment& assignment,
                  const std::filesystem::path& folder);

// watch.cc
int watch_attempt(const Course& course, const Attempt& attempt, bool once);
int give_hint(const Course& course, const Attempt& attempt);

// grade.cc, grade_class.cc
struct GradeOptions {
  BatchOptions batch;  // `marking.record` reveals seeds and reproducers
  bool json = false;
  std::optional<std::string> junit;
  // Only for a class.
  std::optional<std::string> student;  // whose questions the one submission must answer
  bool match_names = false;            // each must answer those of the name of its folder
  std::optional<std::string> csv;
  std::optional<std::string> gradescope;
};
int grade_attempt(const Course& course, const Attempt& attempt, const GradeOptions& options);
int grade_class(const Course& course, const Assignment& assignment,
                const std::vector<std::string>& submissions, const GradeOptions& options);

// verify.cc
int verify_exercise(const Course& course, const Assignment& assignment,
                    const std::filesystem::path& solutions, const BatchOptions& options);

}  // namespace seedbed::learn
