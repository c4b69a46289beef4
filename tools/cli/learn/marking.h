// Marking: how a submission does in each part of its exercise. Marking uses the scenarios in the
// attempt's exercise folder, never by those in the learner's scenarios/.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/learn/marks.h"
#include "tools/cli/learn/course.h"

namespace seedbed::learn {

// Blocks. Builds a submission that has a program. Returns nothing if the program can then be run.
std::optional<Mark> build_failure(const Course& course, const Attempt& attempt,
                                  const MarkingOptions& options);

// Builds the submission, and marks its parts in their order as long as `take` returns true.
void mark_attempt(const Course& course, const Attempt& attempt, const MarkingOptions& options,
                  const std::function<bool(const Part& part, const Mark& mark)>& take);

// Throws ConfigError if a program of the exercise has failed, and not the learner's.
void require_working_exercise(const Mark& mark);

}  // namespace seedbed::learn
