#include "tools/cli/learn/grade_formats.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <regex>
#include <string_view>

#include "sim/history/printable.h"
#include "tools/cli/ci/junit_format.h"

namespace seedbed::learn {
namespace {

// The mark of the part with this index; a submission without marks fails every part for its reason.
Mark mark_at(const Grade& grade, int index) {
  if (index < grade.mark_size()) return grade.mark(index);
  Mark mark = failure(has_points(grade) ? "Submitted" : "Grading",
                      grade.reason().empty() ? status_word(grade) : grade.reason());
  mark.set_is_error(!has_points(grade));
  return mark;
}

// Like printable(), but tabs and line ends stay.
std::string printable_lines(std::string_view text) {
  std::string result;
  for (size_t end = 0; (end = text.find_first_of("\t\r\n")) != std::string_view::npos;
       text.remove_prefix(end + 1))
    result += printable(text.substr(0, end)) + text[end];
  return result + printable(text);
}

// Excludes Arabic digits, punctuation, currency and other signs, and the wide forms of ASCII.
bool is_letter_code(uint32_t code) {
  const auto within = [&](uint32_t first, uint32_t last) { return code >= first && code <= last; };
  if (code < 0xC0) return within('A', 'Z') || within('a', 'z');
  return !within(0x660, 0x66D) && !within(0x6F0, 0x6F9) && !within(0x2000, 0x3003) &&
         !within(0xFE10, 0xFFFF);
}

bool stays_text_in_spreadsheets(const std::string& text) {
  constexpr size_t kLongestDate = 40;
  static const std::regex kValue(
      R"((true|false) *|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)"
      R"([-/., ]*\d[-/.,: \d]*)",
      std::regex::icase);
  if (text.empty()) return true;
  return is_letter_code(decode_utf8(text).code) &&
         (text.size() > kLongestDate || !std::regex_match(text, kValue));
}

std::string csv_text_cell(std::string_view given) {
  const std::string text = printable_lines(given);
  std::string cell = stays_text_in_spreadsheets(text) ? "\"" : "\"'";
  for (const char c : text) cell.append(c == '"' ? 2 : 1, c);
  return cell + '"';
}

// A spreadsheet that splits at semicolons would begin a cell in the middle of a learner's text.
std::string csv_line_cell(std::string_view given) {
  std::string text = printable(given);
  std::replace(text.begin(), text.end(), ';', ',');
  return csv_text_cell(text);
}

// Empty after an error, and if `graded` lacks the part of this column.
std::string csv_points_cell(const Grade& grade, const Exercise& graded, const Part& column) {
  for (int i = 0; i < graded.part_size(); ++i) {
    const Mark mark = mark_at(grade, i);
    if (graded.part(i).name() == column.name() && !mark.is_error())
      return std::to_string(mark.passed() ? graded.part(i).points() : 0);
  }
  return "";
}

// A class in which no folder names a student has only the parts of such folders.
Exercise exercise_of_class(const std::vector<Entry>& entries, const Exercise& exercise) {
  const Grade* last = nullptr;
  for (const Entry& entry : entries) {
    if (!entry.grade.student().empty()) return exercise;
    if (!entry.grade.mark().empty()) last = &entry.grade;
  }
  return last == nullptr ? exercise : exercise_of(*last, exercise);
}

// The schema allows properties only in a suite.
void add_junit_case(const Json& part, JUnitSuite& suite) {
  JUnitCase& one = suite.cases.emplace_back(JUnitCase{.name = part.value("name", "")});
  for (const char* figure : {"points", "max_points"}) {
    if (!part[figure].is_null())
      suite.properties.emplace_back(one.name + "." + figure, part[figure].dump());
  }
  if (!part.contains("check")) return;
  one.tag = part["status"] == "error" ? "error" : "failure";
  one.type = part.value("check", "");
  one.message = part.value("message", "");
}

}  // namespace

Json part_json(const Part& part, const Mark& mark, const MarkingOptions& options) {
  Json json{{"name", part.name()},
            {"status", mark.passed() ? "pass" : "fail"},
            {"points", mark.passed() ? part.points() : 0},
            {"max_points", part.points()}};
  if (mark.passed()) return json;
  json["check"] = mark.check();
  json["message"] = mark.message();
  if (mark.has_seed() && (options.record || !options.key)) json["seed"] = mark.seed();
  if (!mark.command().empty()) json["command"] = mark.command();
  if (!mark.reproducer().empty()) json["reproducer"] = mark.reproducer();
  return json;
}

Json entry_json(const Entry& entry, const Assignment& assignment, const MarkingOptions& options) {
  const Grade& grade = entry.grade;
  Json tests = Json::array();
  const Exercise exercise = exercise_of(grade, assignment.exercise);
  for (int i = 0; i < exercise.part_size(); ++i) {
    const Mark mark = mark_at(grade, i);
    Json& test = tests.emplace_back(part_json(exercise.part(i), mark, options));
    if (mark.is_error()) test.update({{"status", "error"}, {"points", nullptr}});
  }
  Json json{{"name", entry.name},
            {"path", entry.path.string()},
            {"status", status_word(grade)},
            {"points", has_points(grade) ? Json(points_of(grade, assignment.exercise)) : Json()},
            {"language", grade.language()},
            {"reason", grade.reason()},
            {"tests", tests}};
  if (assignment.exercise.per_student())
    json.update({{"student", grade.student()}, {"warning", entry.warning}});
  return json;
}

std::string grades_as_junit(const Json& suites) {
  std::vector<JUnitSuite> all;
  for (const Json& graded : suites) {
    JUnitSuite& suite = all.emplace_back(JUnitSuite{.name = graded.value("name", "")});
    for (const Json& part : graded["tests"]) add_junit_case(part, suite);
  }
  return junit_document("grades", all);
}

std::string grades_as_csv(const std::vector<Entry>& entries, const Assignment& assignment) {
  const Exercise exercise = exercise_of_class(entries, assignment.exercise);
  const bool has_students = assignment.exercise.per_student();
  std::string text = "\xEF\xBB\xBFname,status,points,max_points,";
  for (const Part& part : exercise.part()) text += csv_text_cell("part " + part.name()) + ',';
  text += has_students ? "language,reason,student,warning\r\n" : "language,reason\r\n";
  for (const Entry& entry : entries) {
    const Grade& grade = entry.grade;
    text +=
        fmt::format("{},{},{},{},", csv_text_cell(entry.name), status_word(grade),
                    has_points(grade) ? std::to_string(points_of(grade, assignment.exercise)) : "",
                    assignment.max_points());
    const Exercise graded = exercise_of(grade, assignment.exercise);
    for (const Part& part : exercise.part()) text += csv_points_cell(grade, graded, part) + ',';
    text += csv_text_cell(grade.language()) + ',' + csv_line_cell(grade.reason());
    if (has_students)
      text += ',' + csv_line_cell(grade.student()) + ',' + csv_line_cell(entry.warning);
    text += "\r\n";
  }
  return text;
}

std::string grade_for_gradescope(const Entry& entry, const Assignment& assignment,
                                 const MarkingOptions& options) {
  const Grade& grade = entry.grade;
  Json tests = Json::array();
  const Exercise exercise = exercise_of(grade, assignment.exercise);
  for (int i = 0; i < exercise.part_size(); ++i) {
    const Mark mark = mark_at(grade, i);
    const Json part = part_json(exercise.part(i), mark, options);
    std::string output = mark.passed() ? "" : fmt::format("{}: {}\n", mark.check(), mark.message());
    if (part.contains("seed")) output += fmt::format("seed {}\n", mark.seed());
    tests.push_back({{"name", part["name"]},
                     {"score", part["points"]},
                     {"max_score", part["max_points"]},
                     {"status", mark.passed() ? "passed" : "failed"},
                     {"output", printable_lines(output + mark.explanation())}});
  }
  std::string summary = printable(grade.reason());
  if (!entry.warning.empty())
    summary += (summary.empty() ? "warning: " : "\nwarning: ") + printable(entry.warning);
  // By default Gradescope renders the top-level output as HTML.
  return dump({{"score", points_of(grade, assignment.exercise)},
               {"output", summary},
               {"output_format", "text"},
               {"test_output_format", "text"},
               {"test_name_format", "text"},
               {"stdout_visibility", "hidden"},
               {"tests", tests}});
}

}  // namespace seedbed::learn
