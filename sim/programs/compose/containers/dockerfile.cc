#include "sim/programs/compose/containers/dockerfile.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/programs/compose/yaml_reader.h"

namespace seedbed::compose_file {
namespace {

constexpr std::string_view kDockerfileBlanks = " \t\r";
// Variables can double a text in each line.
constexpr size_t kMaxExpandedBytes = 64 << 10;

std::string_view trimmed_line(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kDockerfileBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kDockerfileBlanks) + 1);
}

std::string take_first_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find_first_of(kDockerfileBlanks));
  text = trimmed_line(text.substr(word.size()));
  return std::string(word);
}

size_t length_of_name(std::string_view text) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  return static_cast<size_t>(std::ranges::find_if_not(text, is_in_name) - text.begin());
}

// The words that end the step's here-documents: EOF for <<EOF, <<-EOF and <<"EOF".
Words ends_of_documents(const BuildStep& step) {
  Words ends;
  if (step.name != "RUN" && step.name != "COPY" && step.name != "ADD") return ends;
  for (std::string_view rest = step.arguments; !rest.empty();) {
    std::string word = take_first_word(rest);
    if (!word.starts_with("<<")) continue;
    std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
    word.erase(0, word.starts_with("<<-") ? 3 : 2);
    if (!word.empty() && length_of_name(word) == word.size()) ends.push_back(word);
  }
  return ends;
}

BuildStep step_in(std::string_view text, size_t line) {
  text = trimmed_line(text);
  BuildStep step{.line = line, .name = ascii_upper(take_first_word(text))};
  while (text.starts_with("--")) step.flags.push_back(take_first_word(text));
  step.arguments = text;
  return step;
}

// The position of the brace that closes the one with which `text` begins.
size_t closing_brace(std::string_view text) {
  constexpr int kMaxNesting = 16;
  int depth = 0;
  for (size_t at = 0; at < text.size() && depth <= kMaxNesting; ++at) {
    if (text[at] == '{') ++depth;
    if (text[at] == '}' && --depth == 0) return at;
  }
  return std::string_view::npos;
}

// `text` begins behind a dollar sign, and loses the reference.
std::optional<std::string> take_reference(std::string_view& text, const Variables& variables) {
  const bool has_braces = text.starts_with('{');
  const size_t end = has_braces ? closing_brace(text) : length_of_name(text);
  if (end == 0) return "$";
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view inner = has_braces ? text.substr(1, end - 1) : text.substr(0, end);
  text.remove_prefix(has_braces ? end + 1 : end);
  const auto found = variables.find(std::string(inner.substr(0, length_of_name(inner))));
  std::string value = found == variables.end() ? "" : found->second;
  const std::string_view rule = inner.substr(length_of_name(inner));
  if (rule.empty() || rule.starts_with(value.empty() ? ":+" : ":-")) return value;
  if (!rule.starts_with(":-") && !rule.starts_with(":+")) return std::nullopt;
  const std::optional<Words> other = expanded_words(rule.substr(2), variables);
  return other ? std::optional(join_with(*other, " ")) : std::nullopt;
}

}  // namespace

std::vector<BuildStep> read_dockerfile(std::string_view text) {
  std::vector<BuildStep> steps;
  char escape = '\\';
  std::string open;  // an instruction whose last line has ended with the escape
  size_t number = 0;
  size_t first_line = 0;
  Words document_ends;
  for (const std::string& whole : split(text, '\n')) {
    const std::string_view line = trimmed_line(whole);
    ++number;
    if (!document_ends.empty()) {
      if (line == document_ends.front()) document_ends.erase(document_ends.begin());
      continue;
    }
    if (steps.empty() && line.starts_with('#') && line.ends_with("escape=`")) escape = '`';
    if (line.empty() || line.starts_with('#')) continue;
    if (open.empty()) first_line = number;
    open += whole.substr(0, whole.find_last_not_of(kDockerfileBlanks) + 1);
    if (open.back() == escape) {
      open.pop_back();
      continue;
    }
    steps.push_back(step_in(std::exchange(open, {}), first_line));
    document_ends = ends_of_documents(steps.back());
  }
  if (!trimmed_line(open).empty()) steps.push_back(step_in(open, first_line));
  return steps;
}

std::optional<Words> expanded_words(std::string_view arguments, const Variables& variables) {
  Words words;
  bool is_in_word = false;
  char quote = 0;
  size_t bytes = 0;
  while (!arguments.empty()) {
    const char c = arguments.front();
    arguments.remove_prefix(1);
    const bool separates = quote == 0 && kDockerfileBlanks.find(c) != std::string_view::npos;
    if (!std::exchange(is_in_word, !separates) && !separates) words.emplace_back();
    if (separates) continue;
    if (c == quote || (quote == 0 && (c == '"' || c == '\''))) {
      quote = c == quote ? '\0' : c;
    } else if (c == '\\' && quote != '\'' && !arguments.empty() &&
               (quote == 0 ||
                std::string_view("\"$\\").find(arguments.front()) != std::string::npos)) {
      words.back() += arguments.front();
      arguments.remove_prefix(1);
    } else if (c == '$' && quote != '\'') {
      const std::optional<std::string> value = take_reference(arguments, variables);
      if (!value || (bytes += value->size()) > kMaxExpandedBytes) return std::nullopt;
      words.back() += *value;
    } else {
      words.back() += c;
    }
  }
  return words;
}

std::optional<Words> listed_words(const std::string& arguments) {
  if (!arguments.starts_with('[') || !arguments.ends_with(']')) return std::nullopt;
  try {
    Budget budget;
    const std::vector<Tree> documents = read_yaml(arguments, "", budget);
    if (documents.size() != 1 || !documents.front().is_list() ||
        std::ranges::any_of(documents.front().children(), &Tree::is_plain))
      return std::nullopt;
    return documents.front().texts();
  } catch (const ConfigError&) {
    return std::nullopt;  // Docker then takes it for a line of the shell too
  }
}

}  // namespace seedbed::compose_file
