#include "tools/cli/learn/questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "sim/core/strings.h"
#include "sim/history/printable.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/learn/marking.h"

namespace seedbed::learn {
namespace {

// Normalises a text: `"K3"` becomes k3, and `12,345` becomes 12345.
std::string as_compared(std::string_view text) {
  std::string compared;
  for (const unsigned char c : ascii_lower(text)) {
    if (std::isalnum(c) != 0 || c >= 0x80 || c == '.' || c == '-') compared += static_cast<char>(c);
  }
  return compared;
}

// A # before a digit is no comment, as in "client #8".
std::string without_comment(const std::string& text) {
  size_t at = text.find('#');
  while (at != std::string::npos && std::isdigit(static_cast<unsigned char>(text[at + 1])) != 0)
    at = text.find('#', at + 1);
  return std::string(without_blanks(std::string_view(text).substr(0, at)));
}

// An answer that has no `kind`, or is in a folder without a student, is also right if only
// punctuation and characters outside of ASCII set it apart. Grades that were given rest on that.
bool matches_loosely(const std::string& given, const Exercise& exercise, const Answer& answer,
                     const RightAnswers& right) {
  const bool has_kind = answer.kind() != Answer::INFERRED || !answer.formula().empty();
  if (exercise.per_student() || (has_kind && exercise.prepare_without_student().empty()))
    return false;
  const auto in_ascii = [](std::string text) {
    std::erase_if(text, [](unsigned char c) { return c >= 0x80; });
    return as_compared(text);
  };
  const std::string text = in_ascii(given.substr(0, given.find('#')));
  return !text.empty() && std::ranges::any_of(right.values, [&](const Json& value) {
    return in_ascii(value.dump()) == text;
  });
}

std::string as_comment(const std::string& text) {
  constexpr size_t kColumns = 100;
  std::string lines;
  std::string line = "#";
  for (const std::string& word : split_words(text, " \n")) {
    if (line.size() > 1 && line.size() + word.size() >= kColumns)
      lines += std::exchange(line, "#") + "\n";
    line += " " + word;
  }
  return lines + line + "\n";
}

}  // namespace

int write_questions(const Course& course, const Attempt& attempt) {
  const Variant variant(course, attempt);
  std::string sheet = "# Write each answer behind its colon.\n";
  for (const Part& part : attempt.exercise.part())
    sheet += fmt::format("\n{}{}:\n", as_comment(variant.fill_in(part.question())), part.name());
  write_text(attempt.source(), sheet);
  variant.write_files(attempt.folder);
  return variant.candidate();
}

std::map<std::string, std::string> read_answers(const std::filesystem::path& file) {
  const std::string text = read_file(file);
  if (text.starts_with("{\\rtf") || text.starts_with("PK\3\4"))
    throw ConfigError(file.string() + ": is a word processor's document: save it as plain text");
  std::map<std::string, std::string> answers;
  for (const std::string& line : split(read_text(file), '\n')) {
    const std::string plain = without_typography(line);
    const size_t colon = plain.find_first_of(":=#");
    if (colon == std::string::npos || plain[colon] == '#') continue;
    const std::string answer(without_blanks(std::string_view(plain).substr(colon + 1)));
    std::string& kept = answers[as_compared(plain.substr(0, colon))];
    if (!without_comment(answer).empty()) kept = answer;
  }
  return answers;
}

Questions::Questions(const Course& course, const Attempt& attempt)
    : exercise_(attempt.exercise),
      given_(read_answers(attempt.source())),
      variant_(course, attempt) {}

std::string Questions::objection_to_part(const Part& part) {
  const auto line = given_.find(as_compared(part.name()));
  if (line == given_.end())
    return fmt::format("There is no answer yet: {} has no line '{}:'.", kAnswersFile, part.name());
  const std::string given = without_comment(line->second);
  if (given.empty()) return fmt::format("There is no answer yet in the line '{}:'.", part.name());
  const Answer& answer = part.answer();
  if (is_about_excerpt(answer)) return variant_.excerpt(answer)->objection_to(given, answer.kind());
  const RightAnswers right = variant_.look_up(answer);
  if (right.values.empty())
    throw ConfigError(fmt::format("`{}` does not show the answer", answer.arguments()));
  return matches_loosely(given, exercise_, answer, right) ? "" : objection_to(given, answer, right);
}

Mark Questions::mark(const Part& part) {
  try {
    const std::string objection = objection_to_part(part);
    if (objection.empty()) return passing_mark();
    return failure(kRightAnswer, variant_.fill_in(part.question()) + " " + printable(objection));
  } catch (const ConfigError& error) {
    return grading_error(error.what());
  }
}

}  // namespace seedbed::learn
