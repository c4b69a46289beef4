#include "sim/programs/requests/files/cmd_words.h"

#include <utility>

#include "sim/core/strings.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

// The shell's part: outside of its quotes, a caret escapes the next character. Before a line's end
// it joins the lines, and escapes the first character of the next one.
std::string take_cmd_line(std::string_view& text) {
  std::string line;
  bool is_quoted = false;
  size_t at = 0;
  for (; at < text.size() && text[at] != '\n' && (is_quoted || !contains("&|", text[at])); ++at) {
    if (text[at] == '"') is_quoted = !is_quoted;
    if (text[at] == '^' && (!is_quoted || text.substr(at + 1).starts_with('\n'))) {
      const size_t next = text.find_first_not_of(" \t", at + 1);
      at = next != std::string_view::npos && text[next] == '\n' ? next + 1 : at + 1;
      if (at == text.size()) break;
      if (text[at] == '"' && text[at - 1] == '\n') is_quoted = !is_quoted;
    }
    line += text[at];
  }
  text.remove_prefix(at);
  return line;
}

}  // namespace

bool is_for_cmd(std::string_view line) {
  return without_blanks(line).ends_with(" ^") || contains(line, " ^\"") ||
         contains(line, " \"{\"\"");
}

// The program's part. Browsers double every backslash, and not only those before a quote.
std::vector<std::string> take_cmd_words(std::string_view& text) {
  const std::string line = take_cmd_line(text) + ' ';
  std::vector<std::string> words;
  bool is_quoted = false;
  bool is_in_word = false;
  for (size_t at = 0; at + 1 < line.size(); ++at) {
    if (!is_quoted && contains(" \t\n", line[at])) {
      is_in_word = false;
      continue;
    }
    if (!std::exchange(is_in_word, true)) words.emplace_back();
    const bool is_escape = line[at] == '\\' ? contains("\\\"", line[at + 1])
                                            : is_quoted && line[at] == '"' && line[at + 1] == '"';
    if (is_escape) {
      words.back() += line[++at];
    } else if (line[at] == '"') {
      is_quoted = !is_quoted;
    } else {
      words.back() += line[at];
    }
  }
  return words;
}

}  // namespace seedbed::examples::files
