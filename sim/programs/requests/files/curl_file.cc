#include "sim/programs/requests/files/curl_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/history/formats/utf8.h"
#include "sim/programs/requests/files/cmd_words.h"
#include "sim/programs/requests/files/curl_options.h"
#include "sim/programs/requests/files/dynamic_values.h"
#include "sim/programs/requests/files/selections.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

using ShellWords = std::vector<std::string>;

constexpr size_t kMaxShellDepth = 16;
constexpr size_t kMaxLookAhead = 4096;

bool is_shell_name_character(char c) { return is_letter_or_digit(c) || c == '_'; }

std::string_view leading_shell_name(std::string_view text) {
  return {text.begin(), std::ranges::find_if_not(text, is_shell_name_character)};
}

bool begins_assignment(std::string_view text) {
  const std::string_view name = leading_shell_name(text);
  return !name.empty() && !is_digit(name[0]) && text.substr(name.size()).starts_with('=');
}

bool is_curl(std::string_view word) { return is_among(after_last(word, "/"), "curl curl.exe"); }

// False for a sentence such as "curl is all you need".
bool begins_curl_command(std::string_view text) {
  const std::string_view next = before(without_blanks(after(text, " \t")), " \t");
  const bool is_plain_word = !next.empty() && std::ranges::all_of(next, is_letter) &&
                             next != "localhost" && next != ascii_upper(next);
  return is_curl(before(text, " \t")) && !is_plain_word;
}

// Where the first command of interest begins in `line`. The rest of a README is prose, whose
// apostrophes are no quotes.
size_t start_of_command(std::string_view line) {
  constexpr std::string_view kLeadingWords =
      "$ > % ! ❯ export local readonly sudo time exec if then else do while until";
  std::string_view rest = without_blanks(line);
  while (is_among(before(rest, " \t"), kLeadingWords)) rest = without_blanks(after(rest, " \t"));
  if (rest.empty() || rest.starts_with('#')) return std::string_view::npos;
  const bool pipes_text = is_among(before(rest, " "), "echo cat") && contains(rest, "| curl ");
  if (begins_assignment(rest) || begins_curl_command(rest) || pipes_text)
    return static_cast<size_t>(rest.data() - line.data());
  for (size_t at = 0; (at = line.find("curl ", at)) != std::string_view::npos; ++at) {
    const size_t previous = at == 0 ? at : line.find_last_not_of(" \t", at - 1);
    if (previous < at && contains("`(;&|$>", line[previous]) &&
        begins_curl_command(line.substr(at, kMaxLookAhead)))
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

// What a command prints: a part of a reply, a known text, or something unknown.
struct ShellOutput {
  std::optional<size_t> request = {};
  std::string path = {};  // within that reply
  std::optional<std::string> text = {};
};

class ShellReader {
 public:
  ShellReader(std::string_view text, size_t first_line, RequestFile& file)
      : rest_(text), counted_(text.data()), line_(first_line), file_(file) {}

  void read() {
    while (!rest_.empty()) {
      const std::string_view text = before(rest_, "\n");
      const size_t start = start_of_command(text);
      rest_.remove_prefix(std::min(start, text.size()));
      if (start < text.size()) read_list(start > 0 && text[start - 1] == '`' ? '`' : ')');
      rest_ = after(rest_, "\n");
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
    if (!rest_.starts_with('\\') && (closing_ == '`' || !rest_.starts_with('`'))) return false;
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

  // Reads commands up to `closing` or the end of the line, and leaves that character.
  ShellOutput read_list(char closing) {
    if (++depth_ > kMaxShellDepth) file_.refuse(line(), "the commands are nested too deeply");
    const char outer = std::exchange(closing_, closing);
    ShellOutput output = read_command({});
    while (!rest_.empty() && rest_[0] != closing && (rest_[0] != '\n' || depth_ > 1)) {
      if (take("||") || take("&&") || take_character() != '|') {
        ShellOutput next = read_command({});
        if (next.request) output = std::move(next);
      } else {
        skip_blanks();
        take("\n");
        output = read_command(output);
      }
    }
    closing_ = outer;
    --depth_;
    return output;
  }

  bool is_at_end_of_command() const {
    return rest_.empty() || contains("\n;|&", rest_[0]) || rest_[0] == closing_;
  }

  ShellOutput read_command(const ShellOutput& input) {
    skip_blanks();
    CurlContext context{.line = line(), .input = input.text};
    const std::string_view head =
        rest_.starts_with("curl") ? before(rest_.substr(0, kMaxLookAhead), "\n") : "";
    file_.spend(head.size(), context.line);
    if (is_for_cmd(head)) return output_of(take_cmd_words(rest_), context, input);
    ShellWords words;
    for (; !is_at_end_of_command(); skip_blanks()) {
      if (rest_[0] == '#') {
        rest_.remove_prefix(before(rest_, "\n").size());
      } else if (words.empty() && begins_assignment(rest_)) {
        read_assignment();
      } else if (take("<<<")) {
        skip_blanks();
        context.input = read_word();
      } else if (take("<<")) {
        context.input = read_here_document();
      } else if (take("2>") || take("1>") || take(">") || take("< ")) {
        while (take(">") || take("&") || take(" ")) {
        }
        read_word();
      } else {
        add_word(words);
      }
    }
    return output_of(words, context, input);
  }

  void add_word(ShellWords& words) {
    const bool may_be_split = rest_[0] == '$';
    std::string word = read_word();
    if (may_be_split && (word.starts_with('-') || word.starts_with("curl "))) {
      for (std::string& part : split_words(word, " \t")) words.push_back(std::move(part));
    } else if (!words.empty() || !is_among(word, "export local if then else do ! sudo time")) {
      words.push_back(std::move(word));
    }
  }

  void read_assignment() {
    assigned_name_ = before(rest_, "=");
    const std::string name = assigned_name_;
    rest_ = after(rest_, "=");
    std::string value = read_word();
    variables_[name] = std::move(value);
    assigned_name_.clear();
  }

  // The rest of the command's own line is skipped.
  std::string read_here_document() {
    const size_t first = line();
    take("-");
    skip_blanks();
    const bool is_literal = rest_.starts_with('\'') || rest_.starts_with('"');
    const std::string mark = read_word();
    const std::string_view tail = before(rest_, "\n");
    if (contains(tail, "curl ") || contains(tail, "://") || without_blanks(tail).ends_with('\\'))
      file_.refuse(first, "a here-document must be the last word of its curl command");
    std::string text;
    for (rest_ = after(rest_, "\n"); without_blanks(before(rest_, "\n")) != mark;) {
      if (rest_.empty()) file_.refuse(first, fmt::format("the here-document lacks its {}", mark));
      while (!rest_.empty() && rest_[0] != '\n')
        text += !is_literal && rest_[0] == '$' ? read_dollar() : std::string(1, take_character());
      if (take("\n")) text += '\n';
    }
    rest_.remove_prefix(before(rest_, "\n").size());
    return text;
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
        word += read_substitution('`');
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
    if (take("(")) return read_substitution(')');
    const bool has_braces = take("{");
    const std::string name(leading_shell_name(rest_));
    rest_.remove_prefix(name.size());
    if (name.empty()) return has_braces ? "${" : "$";
    std::optional<std::string> value;
    if (file_.shared.made_up_secrets.contains(name)) value = file_.shared.made_up_secrets.at(name);
    if (variables_.contains(name)) value = variables_.at(name);
    if (name == "RANDOM") value = dynamic_value("$randomInt 0 32768", place());
    if (has_braces) {
      const bool has_default = take(":-") || take("-") || take(":=");
      const std::string otherwise = read_until_brace();
      if (has_default && !value && !otherwise.empty()) value = otherwise;
    }
    file_.spend(value.value_or("").size(), line());
    return value.value_or(variable(name));
  }

  std::string read_until_brace() {
    if (++depth_ > kMaxShellDepth) file_.refuse(line(), "the variables are nested too deeply");
    std::string text;
    while (!rest_.empty() && rest_[0] != '\n' && !take("}"))
      text += rest_[0] == '$' ? read_dollar() : std::string(1, take_character());
    --depth_;
    return std::string(without_blanks(text, "\"'"));
  }

  std::string read_substitution(char closing) {
    const size_t first = line();
    const std::string name = std::exchange(assigned_name_, "");
    const ShellOutput output = read_list(closing);
    if (rest_.empty())
      file_.refuse(first, fmt::format("the command lacks its closing {}", closing));
    take_character();
    if (output.text) return std::string(without_blanks(*output.text, "\n"));
    const std::string wanted = name.empty() ? last_key(output.path) : name;
    const std::optional<std::string> selection = json_selection(output.path);
    if (!output.request || !selection) return variable(wanted);
    std::string captured = file_.capture(*output.request, wanted, *selection);
    captured_[captured] = output;
    return captured;
  }

  uint64_t place() { return mix(hash_bytes(file_.name()), mix(line(), rest_.size())); }

  ShellOutput output_of_text(const std::string& text) const {
    const auto found = captured_.find(text);
    return found == captured_.end() ? ShellOutput{.text = text} : found->second;
  }

  ShellOutput output_of(const ShellWords& words, const CurlContext& context, ShellOutput input) {
    if (words.empty()) return {};
    const std::string& program = words[0];
    if (is_curl(program)) {
      const size_t known = file_.requests.size();
      add_curl_request(std::span(words).subspan(1), context, file_);
      if (file_.requests.size() == known) return {};
      return {.request = file_.requests.size() - 1};
    }
    if (context.input) input = output_of_text(*context.input);
    if (program == "echo" || program == "printf") return output_of_text(words.back());
    if (program == "uuidgen") return {.text = dynamic_value("$uuid", place())};
    if (program == "date")
      return {.text = dynamic_value(contains(words.back(), "%s") ? "$timestamp" : "$datetime",
                                    place())};
    if (program == "cat" && words.size() == 2)
      return {.text = file_.read_beside(words[1], context.line)};
    if (is_among(program, "cat tr tee xargs")) return input;
    const auto filter =
        std::ranges::find_if(words, [](const auto& one) { return one.starts_with('.'); });
    if (program != "jq" || !input.request || filter == words.end()) return {};
    for (const std::string& step : split(filter->substr(0, filter->find("//")), '|')) {
      if (without_blanks(step) != ".") input.path += without_blanks(step);
    }
    file_.spend(input.path.size(), context.line);
    return input;
  }

  std::string_view rest_;
  const char* counted_;  // line_ is the line of this character
  size_t line_;
  RequestFile& file_;
  Variables variables_;
  std::map<std::string, ShellOutput> captured_;  // by "{{name}}"
  std::string assigned_name_;                    // of the variable whose value is being read
  char closing_ = ')';                           // of the present list of commands
  size_t depth_ = 0;
};

}  // namespace

void read_curl_file(std::string_view text, RequestFile& file, size_t first_line) {
  ShellReader(text, first_line, file).read();
}

}  // namespace seedbed::examples::files
