#include "tools/cli/learn/questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <sstream>

#include "sim/core/strings.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/learn/marking.h"

namespace seedbed::learn {
namespace {

// Normalises an answer: `"K3"` becomes k3, and `12,345` becomes 12345.
std::string as_compared(std::string_view text) {
  std::string compared;
  for (const unsigned char c : ascii_lower(text)) {
    if (std::isalnum(c) != 0 || c == '.' || c == '-') compared += static_cast<char>(c);
  }
  return compared;
}

std::string ask_seedbed(const Course& course, const std::filesystem::path& folder,
                        const std::string& arguments) {
  // The exercise may ask about a run of a protocol that this executable lacks.
  const Context& context = course.context();
  const std::string& program =
      context.program.other_protocols.empty() ? context.executable : context.command();
  return run_in(folder, shell_word(program) + " " + arguments).output;
}

}  // namespace

void prepare_run(const Course& course, const Exercise& exercise,
                 const std::filesystem::path& folder) {
  for (const std::string& arguments : exercise.prepare()) ask_seedbed(course, folder, arguments);
}

std::string answer_sheet(const Exercise& exercise) {
  std::string text = "# Write each answer behind its colon.\n";
  for (const Part& part : exercise.part())
    text += fmt::format("\n# {}\n{}:\n", part.question(), part.name());
  return text;
}

Questions::Questions(const Course& course, const Attempt& attempt)
    : course_(course), exercise_(attempt.exercise) {
  std::istringstream lines(read_text(attempt.source()));
  for (std::string line; std::getline(lines, line);) {
    line = line.substr(0, line.find('#'));
    const size_t colon = line.find_first_of(":=");
    if (colon != std::string::npos)
      given_[as_compared(line.substr(0, colon))] = as_compared(line.substr(colon + 1));
  }
  prepare_run(course, exercise_, scratch_.path());
}

std::set<std::string> Questions::look_up(const Answer& answer) const {
  const Json found =
      Json::parse(ask_seedbed(course_, scratch_.path(), answer.arguments() + " --json"))
          .at(Json::json_pointer(answer.pointer()));
  if (answer.greatest().empty()) return {as_compared(found.dump())};
  std::map<Json, std::set<std::string>> ranked;
  for (const Json& row : found)
    ranked[row.at(answer.greatest())].insert(as_compared(row.at(answer.field()).dump()));
  return ranked.empty() ? std::set<std::string>() : ranked.rbegin()->second;
}

Mark Questions::mark(const Part& part) const {
  const std::string given = given_.contains(part.name()) ? given_.at(part.name()) : "";
  Mark mark;
  mark.set_passed(!given.empty() && look_up(part.answer()).contains(given));
  if (mark.passed()) return mark;
  mark.set_check(kRightAnswer);
  mark.set_message(
      fmt::format("{} {}", part.question(),
                  given.empty() ? "There is no answer yet." : "It is not " + given + "."));
  return mark;
}

}  // namespace seedbed::learn
