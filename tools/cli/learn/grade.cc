// seedbed learn grade: scores one folder against the exercise that it names.
#include <fmt/format.h>

#include "sim/driver/files/output_file.h"
#include "sim/history/printable.h"
#include "sim/report/text.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/learn/grade_formats.h"
#include "tools/cli/learn/verbs.h"

namespace seedbed::learn {
namespace {

void print_part(const Json& part, const Attempt& attempt, const Context& context) {
  Page page;
  page.line(fmt::format(
      "{}  {:<18}{:>3} of {}{}", verdict_text(part["status"].get<std::string>(), context.terminal),
      part["name"].get<std::string>(), part["points"].get<int>(), part["max_points"].get<int>(),
      part.contains("seed") ? "   seed " + part["seed"].dump() : ""));
  if (part.contains("check"))
    page.paragraph(6, part.value("check", "") + ": " + part.value("message", ""));
  if (part.contains("command")) page.line("      " + part.value("command", ""));
  if (part.contains("reproducer")) {
    page.line(fmt::format("      (cd {} && {} replay {})", shell_word(attempt.folder.string()),
                          shell_word(context.command()), part.value("reproducer", "")));
  }
  fmt::print("{}", page.take());
  std::fflush(stdout);
}

}  // namespace

int grade_attempt(const Course& course, const Attempt& attempt, const GradeOptions& options) {
  std::optional<OutputFile> junit;
  if (options.junit) junit.emplace(*options.junit, OutputKind::kJUnit);
  Json parts = Json::array();
  const MarkingOptions& marking = options.batch.marking;
  int64_t points = 0;
  const int64_t most = attempt.max_points();
  bool repeats = true;
  mark_attempt(course, attempt, marking, [&](const Part& part, Mark mark) {
    require_working_exercise(mark);
    if (!mark.reproducer().empty()) mark.set_reproducer(write_reproducer(attempt.folder, mark));
    parts.push_back(part_json(part, mark, marking));
    points += mark.passed() ? part.points() : 0;
    repeats &= mark.check() != kRepeats;
    if (!options.json) print_part(parts.back(), attempt, course.context());
    return true;
  });
  if (junit) {
    junit->write(grades_as_junit(Json::array({{{"name", attempt.name}, {"tests", parts}}})));
    junit->commit();
  }
  const bool hidden = marking.key.has_value();
  if (options.json) {
    Json json{{"version", 2},
              {"exercise", attempt.name},
              {"status", points == most ? "pass" : "fail"},
              {"points", points},
              {"max_points", most},
              {"hidden_seeds", hidden},
              {"revision", course.context().program.revision},
              {"tests", parts}};
    if (!attempt.student.empty()) json["student"] = attempt.student;
    fmt::print("{}", dump(json));
  } else {
    const char* seeds =
        hidden ? ", on the seeds of the course" : ", on practice seeds (a course uses --key)";
    const std::string student =
        attempt.student.empty() ? "" : ", on the questions for " + printable(attempt.student);
    fmt::print("\n{}: {} of {} points{}\n", attempt.name, points, most,
               attempt.has_questions() ? student : seeds);
    if (!attempt.in_course)
      fmt::print("graded by this folder's own copy of the exercise (a course uses --exercise)\n");
    if (points < most && !hidden)
      fmt::print("see what fails: {}\n", course.command("watch", attempt.folder));
    if (junit) fmt::print("written: {}\n", junit->path());
  }
  if (!repeats) return kExitNondeterminism;
  return points == most ? kExitExpected : kExitFinding;
}

}  // namespace seedbed::learn
