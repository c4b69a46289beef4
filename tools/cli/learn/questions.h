// Questions: an exercise in which the learner analyzes a run, and fills in an answer sheet.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "tools/cli/learn/course.h"
#include "tools/cli/learn/variant.h"

namespace seedbed::learn {

// Blocks. Writes the answer sheet and the files that it is about into the attempt's folder.
// Returns Variant::candidate().
int write_questions(const Course& course, const Attempt& attempt);

// What follows the colon in each line of an answer sheet, by the normalised name before it. Throws
// ConfigError if the file is no plain text.
std::map<std::string, std::string> read_answers(const std::filesystem::path& file);

class Questions {
 public:
  // Blocks.
  Questions(const Course& course, const Attempt& attempt);

  // Blocks.
  Mark mark(const Part& part);

 private:
  // A sentence that says why the part's answer does not count. Empty if it is right.
  std::string objection_to_part(const Part& part);

  const Exercise& exercise_;
  std::map<std::string, std::string> given_;
  Variant variant_;
};

}  // namespace seedbed::learn
