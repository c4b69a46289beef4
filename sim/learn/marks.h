// Marks: how a submission has done in one part of its exercise, and which mistake explains that.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/learn/learn.pb.h"

namespace seedbed::learn {

// Pseudo check names for failures that no checker reports.
inline constexpr const char* kBuilds = "Builds";
inline constexpr const char* kRepeats = "Deterministic";
inline constexpr const char* kRightAnswer = "RightAnswer";
inline constexpr const char* kInTime = "InTime";

// The height of a failure's report. The rest of a 24-line screen is for verdicts and next steps.
inline constexpr size_t kLinesToExplain = 17;

struct MarkingOptions {
  std::optional<std::string> key;  // the course's secret; without it seeds are 1, 2, 3 ...
  std::optional<uint64_t> seeds;   // seeds per scenario; overrides the exercise
  size_t explain_in_lines = 0;     // 0: no explanation
  bool record = false;             // record a reproducer of each failure
  // Time limits for the build and for each part, as run_limited() measures time.
  std::optional<std::chrono::milliseconds> build_limit;
  std::optional<std::chrono::milliseconds> time_limit;
};

// A seed that is the same for every learner and submission in a course. It is below 2^48.
uint64_t nth_seed(const MarkingOptions& options, const std::string& scenario, uint64_t nth);

Mark passing_mark();
// The mark of a part that failed `check`.
Mark failure(const std::string& check, std::string message);
// The mark of a part that could not be graded.
Mark grading_error(std::string message);

// The known mistake that best matches a failure, or nullptr.
const Mistake* mistake_behind(const Mark& mark, const Exercise& exercise);
// Notes in `mark` its part, and the mistake behind it.
void assign_to_part(Mark& mark, const Part& part, const Exercise& exercise);

}  // namespace seedbed::learn
