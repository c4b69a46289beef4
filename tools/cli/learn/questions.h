// Questions: an exercise in which a given run is analyzed. No answer is stored: the run is repeated
// in a scratch folder, and the answers come from the commands that the learner uses.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "tools/cli/learn/course.h"

namespace seedbed::learn {

// Writes the files that the questions are about.
void prepare_run(const Course& course, const Exercise& exercise,
                 const std::filesystem::path& folder);
// The questions, each with a line for its answer.
std::string answer_sheet(const Exercise& exercise);

class Questions {
 public:
  Questions(const Course& course, const Attempt& attempt);

  Mark mark(const Part& part) const;

 private:
  // Returns the correct answers: several if rows tie.
  std::set<std::string> look_up(const Answer& answer) const;

  const Course& course_;
  const Exercise& exercise_;
  std::map<std::string, std::string> given_;
  ScratchFolder scratch_;
};

}  // namespace seedbed::learn
