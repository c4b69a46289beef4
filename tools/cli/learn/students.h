// Students: whose questions a submission answers, and whether that is who handed it in. The name in
// a folder is the learner's claim, so a copied folder shows by carrying the name of another.
//
//   student_key(" Ann  Lee") == student_key("ann.lee")   // one student, with one run
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/learn/batch.h"

namespace seedbed::learn {

// The words of a name, in lower case and with single blanks between them. Any ASCII character other
// than a letter or a digit separates words. Runs derive from this text, so it must never change.
std::string student_key(std::string_view name);

// Throws ConfigError unless the attempt answers the questions of `student`.
void require_student(const Attempt& attempt, const std::string& student);

// Sets the `warning` of each graded entry that may hold the answers of someone else.
void warn_of_copies(std::vector<Entry>& entries);

}  // namespace seedbed::learn
