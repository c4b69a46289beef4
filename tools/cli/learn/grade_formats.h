// Grades for other programs: JSON, JUnit's XML, CSV, and Gradescope's results.json. In all of them
// what a learner has named or printed stays text.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/json.h"
#include "tools/cli/learn/batch.h"

namespace seedbed::learn {

// An element of "tests". The field `reproducer` of `mark` is the path of a file, or empty.
Json part_json(const Part& part, const Mark& mark, const MarkingOptions& options);
// An element of "submissions".
Json entry_json(const Entry& entry, const Assignment& assignment, const MarkingOptions& options);

// `suites` is a list of objects with a "name" and "tests".
std::string grades_as_junit(const Json& suites);

// RFC 4180, in UTF-8 with a byte order mark. An apostrophe precedes each text that a spreadsheet
// could take for a formula, a number or a date, and each that begins with an apostrophe.
std::string grades_as_csv(const std::vector<Entry>& entries, const Assignment& assignment);

// The entry's grade must have points.
std::string grade_for_gradescope(const Entry& entry, const Assignment& assignment,
                                 const MarkingOptions& options);

}  // namespace seedbed::learn
