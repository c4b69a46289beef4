// seedbed learn grade --exercise: a class's submissions, by the teacher's copy of the exercise.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/driver/files/output_file.h"
#include "sim/history/printable.h"
#include "sim/os/supervisor/guest.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/learn/grade_formats.h"
#include "tools/cli/learn/solutions.h"
#include "tools/cli/learn/students.h"
#include "tools/cli/learn/verbs.h"

namespace seedbed::learn {
namespace {

// Each is named by its folder, or by its whole path if two folders have the same name.
std::vector<Entry> entries_for(const std::vector<std::string>& paths, const GradeOptions& options) {
  std::vector<Entry> entries;
  std::set<std::string> names;
  for (const std::string& path : paths) {
    entries.push_back({.name = name_of_folder(path), .path = path});
    entries.back().required_student = options.match_names ? entries.back().name : options.student;
    names.insert(entries.back().name);
  }
  if (names.size() == entries.size()) return entries;
  for (Entry& entry : entries) entry.name = entry.path;
  return entries;
}

// A client that records nothing, or a check that is too strict, would give every learner a zero.
void require_reference_to_pass(const Course& course, const Assignment& assignment,
                               BatchOptions options) {
  const std::vector<Reference> references =
      references_in(course, assignment, assignment.exercise_folder / kSolutionsFolder);
  if (references.empty()) return;
  const ScratchFolder scratch;
  write_solution(course, assignment, references.front(), references.front().text, scratch.path());
  std::vector<Entry> entries{{.name = "the reference solution", .path = scratch.path()}};
  options.marking.record = false;
  grade_entries(course, assignment, options, entries);
  if (const std::string& reason = entries.front().grade.reason(); !reason.empty()) {
    throw ConfigError(fmt::format("nothing was graded, because the reference solution {} fails: {}",
                                  references.front().file.string(), reason));
  }
}

void replace_file(const std::string& path, OutputKind kind, const std::string& text) {
  OutputFile file(path, kind);
  file.write(text);
  file.commit();
}

Json entries_json(const std::vector<Entry>& entries, const Assignment& assignment,
                  const MarkingOptions& options) {
  Json list = Json::array();
  for (const Entry& entry : entries) list.push_back(entry_json(entry, assignment, options));
  return list;
}

// Writes the grades so far. A pipe or a device gets only the final ones.
void write_grades(const std::vector<Entry>& entries, const Assignment& assignment,
                  const GradeOptions& options, bool is_final) {
  const auto is_due = [&](const std::optional<std::string>& path) {
    return path && (is_final || !std::filesystem::is_other(*path));
  };
  const MarkingOptions& marking = options.batch.marking;
  if (is_due(options.csv))
    replace_file(options.csv.value_or(""), OutputKind::kGrades, grades_as_csv(entries, assignment));
  if (is_due(options.junit)) {
    replace_file(options.junit.value_or(""), OutputKind::kJUnit,
                 grades_as_junit(entries_json(entries, assignment, marking)));
  }
  if (!options.gradescope || !is_final) return;
  const Grade& grade = entries.front().grade;
  if (has_points(grade)) {
    replace_file(*options.gradescope, OutputKind::kGradescope,
                 grade_for_gradescope(entries.front(), assignment, marking));
  } else if (std::filesystem::is_regular_file(*options.gradescope)) {
    std::filesystem::remove(*options.gradescope);  // Gradescope would take any file for a grade
  }
}

void print_class(const std::vector<Entry>& entries, const Assignment& assignment,
                 const GradeOptions& options) {
  constexpr size_t kMaxNameColumns = 30;
  size_t width = 0;
  for (const Entry& entry : entries)
    width = std::clamp(display_width(printable(entry.name)), width, kMaxNameColumns);
  Page page;
  std::map<Grade::Status, size_t> counts;
  for (const Entry& entry : entries) {
    const Grade& grade = entry.grade;
    ++counts[grade.status()];
    std::string lead = printable(entry.name);
    lead.append(width - std::min(width, display_width(lead)), ' ');
    lead += fmt::format("  {:>5}", has_points(grade)
                                       ? std::to_string(points_of(grade, assignment.exercise))
                                       : status_word(grade));
    grade.reason().empty() ? page.line(lead) : page.hanging(lead + "  ", printable(grade.reason()));
  }
  page.blank();
  for (const Entry& entry : entries) {
    if (!entry.warning.empty())
      page.hanging("warning: ", printable(fmt::format("{}: {}", entry.name, entry.warning)));
  }
  const char* seeds = options.batch.marking.key ? ", on the seeds of the course"
                                                : ", on practice seeds (a course uses --key)";
  page.paragraph(0, fmt::format("{}: {} of {} graded, out of {} points{}", assignment.name,
                                counts[Grade::GRADED] + counts[Grade::REJECTED], entries.size(),
                                assignment.max_points(), assignment.has_questions() ? "" : seeds));
  if (counts[Grade::ERROR] > 0) {
    page.paragraph(0, fmt::format("no grade for {}: the exercise or this machine has failed, and "
                                  "not the learner",
                                  count_text(counts[Grade::ERROR], "submission")));
  }
  for (const auto& file : {options.csv, options.junit, options.gradescope}) {
    if (file && std::filesystem::exists(*file)) page.line("written: " + *file);
  }
  fmt::print("{}", page.take());
}

}  // namespace

int grade_class(const Course& course, const Assignment& assignment,
                const std::vector<std::string>& submissions, const GradeOptions& options) {
  if (options.gradescope && submissions.size() > 1)
    throw ConfigError("--gradescope is for one submission: Gradescope grades each on its own");
  if (options.csv) require_writable(*options.csv, OutputKind::kGrades);
  if (options.junit) require_writable(*options.junit, OutputKind::kJUnit);
  if (options.gradescope) require_writable(*options.gradescope, OutputKind::kGradescope);
  const Context& context = course.context();
  if (assignment.has_program() && !guest::support().obstacle.empty()) {
    fmt::print(stderr,
               "{}: warning: submissions run without the supervisor, and can write files: {}\n",
               context.program.name, guest::support().obstacle);
  }
  const InterruptGuard guard;
  require_reference_to_pass(course, assignment, options.batch);
  if (interrupted()) return kExitInterrupted;
  std::vector<Entry> entries = entries_for(submissions, options);
  grade_entries(course, assignment, options.batch, entries, [&] {
    if (assignment.exercise.per_student()) warn_of_copies(entries);
    write_grades(entries, assignment, options, /*is_final=*/false);
  });
  write_grades(entries, assignment, options, /*is_final=*/true);
  if (options.json) {
    const MarkingOptions& marking = options.batch.marking;
    fmt::print("{}", dump({{"exercise", assignment.name},
                           {"max_points", assignment.max_points()},
                           {"hidden_seeds", marking.key.has_value()},
                           {"revision", context.program.revision},
                           {"submissions", entries_json(entries, assignment, marking)}}));
  } else {
    print_class(entries, assignment, options);
  }
  if (interrupted()) return kExitInterrupted;
  const auto is_graded = [](const Entry& entry) { return has_points(entry.grade); };
  return std::all_of(entries.begin(), entries.end(), is_graded) ? kExitExpected : kExitUsage;
}

}  // namespace seedbed::learn
