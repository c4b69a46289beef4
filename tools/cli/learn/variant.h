// Variant: the run that one student is asked about, and its right answers. Nothing is stored: the
// run is made again in a scratch folder, and the answers come from the commands that learners use.
//
//   Variant variant(course, attempt);
//   variant.fill_in(part.question());   // with this student's numbers
//   variant.look_up(part.answer());
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "tools/cli/learn/course.h"
#include "tools/cli/learn/excerpt.h"
#include "tools/cli/learn/formula.h"
#include "tools/cli/learn/spellings.h"

namespace seedbed::learn {

// The functions block, and throw ConfigError if the exercise is at fault.
class Variant {
 public:
  // Of the runs that derive from the student's name, takes the first in which every question has an
  // answer. An exercise that is not `per_student` has only one run.
  Variant(const Course& course, const Attempt& attempt);

  // The position of the run among them. An attempt that remembers it is spared the search.
  int candidate() const { return candidate_; }

  // Replaces each {NAME} of a variable by its value.
  std::string fill_in(std::string text) const;
  // Writes the files that the questions are about.
  void write_files(const std::filesystem::path& folder) const;

  RightAnswers look_up(const Answer& answer);
  // nullptr if this run has none that suits the questions.
  const Excerpt* excerpt(const Answer& answer);

 private:
  void draw_variables(const Attempt& attempt);
  const Part* part_without_answer();
  const Json& output_of(const std::string& arguments);
  std::string ask_seedbed(const std::filesystem::path& folder, const std::string& arguments) const;

  const Course& course_;
  const Exercise& exercise_;
  int candidate_ = 0;
  Variables variables_;
  std::optional<ScratchFolder> scratch_;
  std::filesystem::path folder_;         // that of scratch_, once the run has been made
  std::map<std::string, Json> outputs_;  // by the arguments of their commands
  std::optional<Excerpt> excerpt_;
};

}  // namespace seedbed::learn
