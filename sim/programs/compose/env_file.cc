#include "sim/programs/compose/env_file.h"

#include <algorithm>
#include <charconv>

#include "sim/core/strings.h"

namespace seedbed::compose_file {
namespace {

constexpr size_t kOctalEscapeSize = 5;
constexpr std::string_view kEnvFileBlanks = " \t";

// Removes and returns what precedes the first of `ends`.
std::string_view take_before(std::string_view& text, std::string_view ends) {
  const std::string_view head = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(head.size());
  return head;
}

// What a backslash and `c` mean between two `quote`, before interpolation.
std::string unescaped(char c, char quote) {
  constexpr std::string_view kLetters = "abfnrtv\\";
  constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v\\";
  if (c == quote) return {c};
  if (quote == '"' && c == '$') return "$$";
  if (quote == '"' && kLetters.find(c) != std::string_view::npos)
    return {kMeanings[kLetters.find(c)]};
  return {'\\', c};
}

// The byte of an escape such as \0101 at the start of `text`, or 0.
unsigned char octal_escape(std::string_view text) {
  if (!text.starts_with("\\0") || text.size() < kOctalEscapeSize) return 0;
  unsigned char byte = 0;
  const char* const last = text.data() + kOctalEscapeSize;
  return std::from_chars(text.data() + 2, last, byte, 8).ptr == last ? byte : 0;
}

// Removes the value in quotes with which `text` begins, and returns its content.
std::string take_quoted(std::string_view& text, const Place& place) {
  const char quote = text.front();
  std::string value;
  for (size_t at = 1; at < text.size(); ++at) {
    if (text[at] == quote) {
      text.remove_prefix(at + 1);
      return value;
    }
    if (const unsigned char byte = octal_escape(text.substr(at)); byte != 0 && quote == '"') {
      value += static_cast<char>(byte);
      at += kOctalEscapeSize - 1;
    } else if (text[at] == '\\' && at + 1 < text.size()) {
      value += unescaped(text[++at], quote);
    } else {
      value += text[at];
    }
  }
  place.refuse("a quote is never closed");
}

// Removes a value from `text`, up to its closing quote or else to the end of the line.
std::string take_value(std::string_view& text, const Place& place, VariableScope scope,
                       Reading& reading) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  if (!text.starts_with('"') && !text.starts_with('\'')) {
    const std::string_view line = take_before(text, "\n");
    return interpolate(without_blanks(line.substr(0, line.find(" #")), kEnvFileBlanks), place,
                       scope, reading);
  }
  const bool is_literal = text.starts_with('\'');
  const std::string value = take_quoted(text, place);
  return is_literal ? value : interpolate(value, place, scope, reading);
}

// Removes an assignment or a comment from `text`, but not the LF after it.
void take_assignment(std::string_view& text, const Place& place, const EnvFile& file,
                     VariableScope outer, Variables& variables, Reading& reading) {
  std::string_view head =
      without_blanks(take_before(text, file.is_raw ? "=\n" : "=:\n"), kEnvFileBlanks);
  const bool has_value = !text.empty() && text.front() != '\n';
  if (head.starts_with('#') || (head.empty() && !has_value)) {
    take_before(text, "\n");
    return;
  }
  if (head.starts_with("export ") || head.starts_with("export\t"))
    head = without_blanks(head.substr(std::string_view("export").size()), kEnvFileBlanks);
  if (head.empty() || head.find_first_of(" \t\"'$#+") != std::string_view::npos)
    place.refuse("expected NAME=VALUE");
  const std::string name(head);
  if (has_value) {
    text.remove_prefix(1);
    const size_t uses_before = reading.private_values.uses();
    std::string value =
        file.is_raw ? std::string(take_before(text, "\n"))
                    : take_value(text, place, {outer.first, outer.second, &variables}, reading);
    variables[name] =
        reading.take(name, value, !file.is_tracked || reading.private_values.uses() > uses_before);
  } else if (const std::string* const inherited = outer.find(name)) {
    reading.budget.spend_bytes(inherited->size(), place);
    variables[name] = *inherited;
  }
}

}  // namespace

void read_env_file(const EnvFile& file, VariableScope outer, Variables& variables,
                   Reading& reading) {
  Place place{std::make_shared<const std::string>(file.name)};
  for (std::string_view rest = file.text; !rest.empty();) {
    const std::string_view before = rest;
    take_assignment(rest, place, file, outer, variables, reading);
    if (rest.starts_with('\n')) rest.remove_prefix(1);
    const std::string_view taken = before.substr(0, before.size() - rest.size());
    if (taken.find('\0') != std::string_view::npos) place.refuse("the line has a zero byte");
    place.line += static_cast<size_t>(std::ranges::count(taken, '\n'));
  }
}

}  // namespace seedbed::compose_file
