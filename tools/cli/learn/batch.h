// Grades many submissions of one exercise, each in a process and a copy of its own.
//
// The assignment decides the name, the scenarios, the programs and the points. Of a submission only
// its language, its student and its source files count.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/learn/marking.h"

namespace seedbed::learn {

// A submission, and what became of it.
struct Entry {
  std::string name;
  std::filesystem::path path;
  std::optional<std::string> required_student = {};  // a submission of any other is rejected
  Grade grade = {};
  std::string warning = {};  // see warn_of_copies()
};

struct BatchOptions {
  MarkingOptions marking;
  size_t jobs = 1;
};

// Blocks until each entry has its grade, or until interrupted() (interrupt.h). Calls `on_grade`
// after each grade, and shows progress on stderr.
void grade_entries(const Course& course, const Assignment& assignment, const BatchOptions& options,
                   std::vector<Entry>& entries, const std::function<void()>& on_grade = nullptr);

// False after an error or an interrupt.
bool has_points(const Grade& grade);
// The exercise with the parts that the marks of `grade` belong to. See exercise_for().
Exercise exercise_of(const Grade& grade, const Exercise& exercise);
int64_t points_of(const Grade& grade, const Exercise& exercise);
// "graded", "rejected", "error" or "interrupted".
std::string status_word(const Grade& grade);

// Writes the mark's reproducer into a learner's folder. Returns its path from there.
std::string write_reproducer(const std::filesystem::path& folder, const Mark& mark);

}  // namespace seedbed::learn
