#include "sim/programs/requests/files/curl_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "sim/core/strings.h"
#include "sim/history/formats/utf8.h"
#include "sim/programs/requests/files/cmd_words.h"
#include "sim/programs/requests/files/curl_options.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxLookAhead = 4096;

std::string_view leading_shell_name(std::string_view text) {
  const auto is_of_name = [](char c) { return is_letter_or_digit(c) || c == '_'; };
  return {text.begin(), std::ranges::find_if_not(text, is_of_name)};
}

// Where the word curl begins a command in `line`. It does not in "curl is all you need".
size_t start_of_curl(std::string_view line) {
  for (size_t at = 0; (at = line.find("curl", at)) != std::string_view::npos; ++at) {
    const std::string_view rest = line.substr(at, kMaxLookAhead);
    const std::string_view next = before(without_blanks(after(rest, " \t")), " \t");
    const bool is_prose = next.empty() || contains("&|(-", next.back()) ||
                          (next != "localhost" && next != ascii_upper(next) && is_letter(next[0]) &&
                           before(next, "/:") == next);
    if (is_among(before(rest, " \t"), "curl curl.exe") && !is_prose &&
        (at == 0 || contains(" \t`(;&|$>/", line[at - 1])))
      return at;
  }
  return std::string_view::npos;
}

// Removes an escape of $'...' from `text`, which begins after its backslash.
void take_ansi_escape(std::string_view& text, std::string& word) {
  constexpr std::string_view kLetters = "nrtabfve";
  constexpr std::string_view kBytes = "\n\r\t\a\b\f\v\x1b";
  const char kind = text[0];
  const bool is_octal = is_digit(kind);
  const size_t max_digits = is_octal ? 3 : kind == 'x' ? 2 : kind == 'u' ? 4 : kind == 'U' ? 8 : 0;
  const std::string_view digits = text.substr(is_octal ? 0 : 1, max_digits);
  uint32_t code = 0;
  const char* const end =
      std::from_chars(digits.data(), digits.data() + digits.size(), code, is_octal ? 8 : 16).ptr;
  if (end == digits.data()) {
    if (!contains(kLetters, kind) && !contains("\\'\"?", kind)) word += '\\';
    word += contains(kLetters, kind) ? kBytes[kLetters.find(kind)] : kind;
    return text.remove_prefix(1);
  }
  if (kind == 'u' || kind == 'U') {
    append_code_point(&word, code);
  } else {
    word += static_cast<char>(code);
  }
  text.remove_prefix(static_cast<size_t>(end - text.data()));
}

class CurlReader {
 public:
  CurlReader(std::string_view text, size_t first_line, RequestFile& file)
      : rest_(text), counted_(text.data()), line_(first_line), file_(file) {}

  void read() {
    for (; !rest_.empty(); rest_ = after(rest_, "\n")) {
      if (without_blanks(before(rest_, "\n")).starts_with('#')) continue;
      read_assignment();
      for (size_t at = 0; (at = start_of_curl(before(rest_, "\n"))) != std::string_view::npos;) {
        const std::string_view lead = rest_.substr(0, at);
        rest_.remove_prefix(at);
        read_command(lead);
      }
    }
  }

 private:
  size_t line() {
    line_ += static_cast<size_t>(std::count(counted_, rest_.data(), '\n'));
    counted_ = rest_.data();
    return line_;
  }

  bool take(std::string_view prefix) {
    const bool is_there = rest_.starts_with(prefix);
    if (is_there) rest_.remove_prefix(prefix.size());
    return is_there;
  }

  char take_character() {
    const char c = rest_[0];
    rest_.remove_prefix(1);
    return c;
  }

  // Blanks after the backslash are a slip of copying. PowerShell has a backtick in its place.
  bool take_continuation() {
    if (!rest_.starts_with('\\') && (is_inline_ || !rest_.starts_with('`'))) return false;
    const size_t end = rest_.find_first_not_of(" \t", 1);
    if (end == std::string_view::npos || rest_[end] != '\n') return false;
    rest_.remove_prefix(end + 1);
    take("> ");  // the second prompt of a shell
    return true;
  }

  void skip_blanks() {
    while (take(" ") || take("\t") || take("\xc2\xa0") || take_continuation()) {
    }
  }

  // A value that needs a shell makes the variable a placeholder.
  void read_assignment() {
    is_inline_ = false;
    while (take(" ") || take("\t") || take("$ ") || take("export ")) {
    }
    const std::string name(leading_shell_name(rest_));
    const std::string_view value = before(rest_.substr(name.size()), "\n");
    if (name.empty() || !value.starts_with('=')) return;
    variables_.erase(name);
    if (contains(value, "$(") || contains(value, '`')) return;
    rest_.remove_prefix(name.size() + 1);
    obstacle_.clear();
    std::string word = read_word();
    if (obstacle_.empty()) variables_[name] = std::move(word);
  }

  // `lead` is what precedes the command in its line.
  void read_command(std::string_view lead) {
    const size_t first = line();
    const std::string_view head = before(rest_.substr(0, kMaxLookAhead), "\n");
    file_.spend(before(rest_, "\n").size(), first);
    is_inline_ = std::ranges::count(lead, '`') % 2 == 1;
    obstacle_ = contains(lead, "echo ") || contains(lead, " do ") ? "a command before curl" : "";
    std::vector<std::string> words;
    if (is_for_cmd(head)) words = take_cmd_words(rest_);
    for (; !is_at_end_of_command(); skip_blanks()) {
      if (rest_[0] == '#') {
        rest_.remove_prefix(before(rest_, "\n").size());
      } else if (take("2>") || take("1>") || take(">")) {
        while (take(">") || take("&") || take(" ")) {
        }
        read_word();
      } else if (rest_[0] == '<' && placeholder_length() == 0) {
        obstacle_ = "a redirected input";
        break;
      } else {
        const bool may_be_split = rest_[0] == '$';
        words.push_back(read_word());
        if (may_be_split && words.back().starts_with('-')) obstacle_ = "options in a variable";
      }
    }
    if (!obstacle_.empty())
      obstacle_ =
          fmt::format("it has {}, which needs a shell. Put it into a script *.sh", obstacle_);
    add_curl_request(std::span(words).subspan(1), first, obstacle_, file_);
  }

  bool is_at_end_of_command() const {
    return rest_.empty() || contains("\n;|&)", rest_[0]) || (is_inline_ && rest_[0] == '`');
  }

  // People leave the & of a query and a <placeholder> unquoted, which a shell would not accept.
  std::string read_word() {
    std::string word;
    while (!rest_.empty() && !contains(" \t", rest_[0])) {
      const bool is_of_query = rest_.size() > 1 && rest_[0] == '&' && is_letter(rest_[1]);
      if ((is_at_end_of_command() && !is_of_query) || rest_.starts_with("\xc2\xa0")) break;
      if (rest_.starts_with("\\\n")) {
        rest_.remove_prefix(2);
      } else if (take_continuation()) {
        break;
      } else if (rest_[0] == '\'' || rest_[0] == '"' || rest_.starts_with("$'")) {
        read_quoted(word);
      } else if (rest_[0] == '$') {
        word += read_dollar();
      } else if (take("`")) {
        obstacle_ = "a command within it";
      } else if (const size_t length = placeholder_length(); length > 0) {
        word += rest_.substr(0, length);
        rest_.remove_prefix(length);
      } else if (rest_[0] == '>' && !word.empty()) {
        break;
      } else {
        if (rest_.size() > 1) take("\\");
        word += take_character();
      }
    }
    return word;
  }

  size_t placeholder_length() const {
    if (rest_[0] != '<') return 0;
    const std::string_view name = before(rest_.substr(1, 64), ">\n/");
    return rest_.substr(1 + name.size()).starts_with('>') ? name.size() + 2 : 0;
  }

  void read_quoted(std::string& word) {
    const size_t first = line();
    const bool has_escapes = take("$");
    const char quote = take_character();
    while (!rest_.empty() && rest_[0] != quote) {
      if (has_escapes && rest_.size() > 1 && take("\\")) {
        take_ansi_escape(rest_, word);
      } else if (quote == '"' && rest_[0] == '$') {
        word += read_dollar();
      } else if (quote != '"' || !take("\\\n")) {
        if (quote == '"' && rest_.size() > 1 && contains("\"\\$`", rest_[1])) take("\\");
        word += take_character();
      }
    }
    if (rest_.empty()) file_.refuse(first, fmt::format("the quote {} is never closed", quote));
    take_character();
  }

  std::string read_dollar() {
    take("$");
    if (take("(")) {
      obstacle_ = "a command within it";
      rest_.remove_prefix(before(rest_, ")\n").size());
      take(")");
      return variable("command");
    }
    const bool has_braces = take("{");
    const std::string name(leading_shell_name(rest_));
    rest_.remove_prefix(name.size());
    if (name.empty() && !has_braces) return "$";
    std::string value = variable(name);
    if (has_braces && take(":-") && !contains(before(rest_, "}\n"), '$')) {
      value = before(rest_, "}\n");
      rest_.remove_prefix(value.size());
    }
    if ((has_braces && !take("}")) || name == "RANDOM") obstacle_ = "a value that a shell computes";
    if (file_.shared.made_up_secrets.contains(name)) value = file_.shared.made_up_secrets.at(name);
    if (variables_.contains(name)) value = variables_.at(name);
    file_.spend(value.size(), line());
    return value;
  }

  std::string_view rest_;
  const char* counted_;  // line_ is the line of this character
  size_t line_;
  RequestFile& file_;
  Variables variables_;
  bool is_inline_ = false;  // the command lies between backticks
  std::string obstacle_;    // what the command has that needs a shell
};

}  // namespace

bool has_curl_command(std::string_view text) {
  return std::ranges::any_of(split(text, '\n'), [](const std::string& line) {
    return start_of_curl(line) != std::string::npos;
  });
}

void read_curl_file(std::string_view text, RequestFile& file, size_t first_line) {
  CurlReader(text, first_line, file).read();
}

}  // namespace seedbed::examples::files
