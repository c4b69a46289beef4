// What `seedbed learn` does, a function for each of its words. They return exit codes.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/learn/course.h"
#include "tools/cli/learn/marking.h"

namespace seedbed::learn {

// start.cc
int list_exercises(const Course& course, bool json);
int start_exercise(const Course& course, Submission submission,
                   const std::filesystem::path& folder);

// watch.cc
int watch_attempt(const Course& course, const Attempt& attempt, bool once);
int give_hint(const Course& course, const Attempt& attempt);

// grade.cc
struct GradeOptions {
  MarkingOptions marking;  // `record` reveals seeds and reproducers
  bool json = false;
  std::optional<std::string> junit;
};
int grade_attempt(const Course& course, const Attempt& attempt, const GradeOptions& options);

}  // namespace seedbed::learn
