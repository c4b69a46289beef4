#include "tools/cli/learn/students.h"

#include <fmt/format.h>

#include <cctype>
#include <map>

#include "sim/core/join.h"
#include "sim/core/strings.h"

namespace seedbed::learn {
namespace {

// `namesakes` are all entries with the student of `entry`.
std::string warning_about(const Entry& entry, const std::vector<const Entry*>& namesakes) {
  const std::string& student = entry.grade.student();
  const std::string key = student_key(student);
  if (student.empty()) return "it names no student, so its answers are public";
  if (key == kDefaultStudent) return "it was started without --student, so its answers are public";
  if (namesakes.size() > 1) {
    const Entry* other = namesakes[namesakes.front() == &entry ? 1 : 0];
    return fmt::format("it answers the questions for '{}', and so does {}", student, other->name);
  }
  // A learning platform adds its own words to the name of a folder.
  const std::string folder = " " + student_key(entry.name) + " ";
  if (entry.required_student || folder.find(" " + key + " ") != std::string::npos) return "";
  return fmt::format("it answers the questions for '{}', who is not in its folder's name", student);
}

}  // namespace

std::string student_key(std::string_view name) {
  std::string text = ascii_lower(name);
  for (char& c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80 && std::isalnum(byte) == 0) c = ' ';
  }
  return join_with(split_words(text, " "), " ");
}

void require_student(const Attempt& attempt, const std::string& student) {
  if (attempt.student.empty())
    throw ConfigError(fmt::format("it names no student, and should name '{}'", student));
  if (student_key(attempt.student) == student_key(student)) return;
  throw ConfigError(fmt::format("it answers the questions for '{}', and not those for '{}'",
                                attempt.student, student));
}

void warn_of_copies(std::vector<Entry>& entries) {
  std::map<std::string, std::vector<const Entry*>> by_student;
  for (const Entry& entry : entries)
    by_student[student_key(entry.grade.student())].push_back(&entry);
  for (Entry& entry : entries) {
    if (entry.grade.status() == Grade::GRADED)
      entry.warning = warning_about(entry, by_student.at(student_key(entry.grade.student())));
  }
}

}  // namespace seedbed::learn
