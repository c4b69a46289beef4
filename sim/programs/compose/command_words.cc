#include "sim/programs/compose/command_words.h"

#include <fmt/format.h>

#include <utility>

#include "sim/os/process/quoted_word.h"

namespace seedbed::compose_file {
namespace {

char unescaped(char c) {
  if (c == 'n') return '\n';
  return c == 't' ? '\t' : c;
}

// The character that ends the quotation which `c` begins after `word`, or 0.
char closing_quote(char c, std::string_view word) {
  if (c == '(' && word.ends_with('$')) return ')';
  return c == '\'' || c == '"' || c == '`' ? c : '\0';
}

}  // namespace

Words words_in(const Tree& command, Warnings& warnings) {
  if (command.is_list()) return command.texts();
  Words words;
  bool is_in_word = false;
  bool is_escaped = false;
  char quote = 0;
  for (const char c : command.text()) {
    const bool is_bare = quote == 0 && !is_escaped;
    if (is_bare && (c == ' ' || c == '\t' || c == '\n' || c == '\r')) {
      is_in_word = false;
      continue;
    }
    if (is_bare && std::string_view(";&|<>").find(c) != std::string_view::npos) {
      // The 2 of 2>file belongs to the operator.
      if (c == '>' && is_in_word &&
          words.back().find_first_not_of("0123456789") == std::string::npos)
        words.pop_back();
      warnings.push_back(
          {fmt::format("{}: {}: no shell reads this '{}', so it ends the command, as in Docker: "
                       "write sh -c \"...\"",
                       command.place.text(), command.key, c)});
      break;
    }
    if (!std::exchange(is_in_word, true)) words.emplace_back();
    if (std::exchange(is_escaped, false)) {
      words.back() += unescaped(c);
    } else if (c == '\\' && quote != '\'') {
      is_escaped = true;
    } else if (c == quote || (quote == 0 && closing_quote(c, words.back()) != 0)) {
      quote = quote == 0 ? closing_quote(c, words.back()) : '\0';
      if (c != '\'' && c != '"') words.back() += c;
    } else {
      words.back() += c;
    }
  }
  if (quote != 0 || is_escaped) command.refuse("it leaves a quote open, or ends with a backslash");
  return words;
}

std::string command_line(const Words& words) {
  std::string line;
  for (const std::string& word : words) {
    if (!line.empty()) line += ' ';
    line += as_one_word(word);
  }
  return without_placeholders(line);
}

std::string value_of_option(const Words& words, std::initializer_list<std::string> names,
                            std::string value) {
  for (size_t i = 0; i < words.size(); ++i) {
    for (const std::string& name : names) {
      if (words[i] == name && i + 1 < words.size()) value = words[i + 1];
      if (words[i].starts_with(name + "=")) value = words[i].substr(name.size() + 1);
    }
  }
  return value;
}

}  // namespace seedbed::compose_file
