#include "sim/programs/requests/files/response_handler.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "sim/core/strings.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/selections.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxExpressionBytes = 512;

// The beginning of `text`, up to one of `ends` or a closing bracket that nothing in it has opened.
std::string_view expression_at(std::string_view text, std::string_view ends) {
  text = text.substr(0, kMaxExpressionBytes);
  size_t at = 0;
  for (int depth = 0; at < text.size() && (depth > 0 || !contains(ends, text[at])); ++at) {
    if (contains("\"'`", text[at])) {
      at += json_string_length(text.substr(at)) - 1;
    } else if (contains("([{", text[at])) {
      ++depth;
    } else if (contains(")]}", text[at]) && --depth < 0) {
      break;
    }
  }
  return text.substr(0, at);
}

std::optional<std::string_view> string_literal_in(std::string_view text) {
  if (text.size() < 2 || !contains("\"'`", text[0]) || json_string_length(text) != text.size() ||
      contains(text, "${"))
    return std::nullopt;
  return text.substr(1, text.size() - 2);
}

class Script {
 public:
  Script(size_t line, bool has_reply, HttpVariables& variables, RequestFile& file)
      : line_(line), has_reply_(has_reply), variables_(variables), file_(file) {}

  void read(std::string_view text) {
    while (!text.empty()) {
      size_t length = 1;
      if (text.starts_with("//")) {
        length = before(text, "\n").size();
      } else if (text.starts_with("/*")) {
        length = std::min(text.find("*/"), text.size());
      } else if (is_letter(text[0])) {
        const std::string_view word(text.begin(),
                                    std::ranges::find_if_not(text, is_name_character));
        length = word.size();
        if (is_among(word, "const let var")) declare(text.substr(length));
        if (is_among(word, "client.global.set request.variables.set client.global.headers.set"))
          assign(text.substr(length), contains(word, "headers"));
      }
      text.remove_prefix(length);
    }
  }

 private:
  void declare(std::string_view rest) {
    file_.spend(kMaxExpressionBytes, 0);
    const std::string_view statement = expression_at(rest, ";\n");
    locals_[std::string(without_blanks(before(statement, "=")))] =
        without_locals(after(statement, "=")).substr(0, kMaxExpressionBytes);
  }

  void assign(std::string_view rest, bool is_header) {
    file_.spend(kMaxExpressionBytes, 0);
    const std::string_view arguments =
        expression_at(after(rest.substr(0, kMaxExpressionBytes), "("), "");
    const auto quoted_name = string_literal_in(without_blanks(before(arguments, ",")));
    if (!quoted_name) return;
    const std::string name(*quoted_name);
    const std::optional<std::string> value = value_of_sum(after(arguments, ","), name);
    if (is_header) {
      remove_headers(variables_.global_headers, ascii_lower(name));
      if (value && is_token(name)) return add_header(variables_.global_headers, name, *value);
      return file_.warn(line_, fmt::format("Seedbed runs no JavaScript, so {} is not sent", name));
    }
    value ? variables_.set(name, *value) : variables_.set_unknown(name, line_);
  }

  // JavaScript adds numbers until it meets a text. A part of a reply may be either.
  std::optional<std::string> value_of_sum(std::string_view sum, const std::string& name) {
    std::string text;
    double number = 0;
    bool has_only_numbers = true;
    bool has_text = false;
    for (bool is_first = true; !sum.empty(); is_first = false) {
      const std::string_view written = expression_at(sum, "+");
      sum.remove_prefix(std::min(written.size() + 1, sum.size()));
      const std::string term = without_locals(written);
      const Json parsed = Json::parse(term, nullptr, /*allow_exceptions=*/false);
      has_only_numbers &= parsed.is_number();
      if (has_only_numbers) {
        text = fmt::format("{}", number += parsed.get<double>());
        continue;
      }
      has_text |= string_literal_in(term).has_value();
      const auto part =
          parsed.is_number() || parsed.is_boolean() ? term : value_of_term(term, name);
      if (!part || (!is_first && !has_text)) return std::nullopt;
      text += *part;
    }
    return text;
  }

  // Also removes the conversions that change nothing here.
  std::string without_locals(std::string_view term) const {
    term = without_blanks(term);
    if (term.ends_with(".toString()")) term.remove_suffix(std::string_view(".toString()").size());
    std::string_view root = before(term, ".[?");
    std::string_view rest = term.substr(root.size());
    if (is_among(before(term, "("), "JSON.parse String")) {
      root = expression_at(after(term, "("), "");
      rest = after(after(term, "(").substr(root.size()), ")");
    }
    const auto local = locals_.find(root);
    return std::string(local == locals_.end() ? root : local->second).append(rest);
  }

  std::optional<std::string> value_of_term(std::string_view term, const std::string& name) {
    if (const auto literal = string_literal_in(term)) return std::string(*literal);
    const std::optional<std::string> selection = has_reply_ ? selection_of(term) : std::nullopt;
    if (!selection) return std::nullopt;
    return file_.capture(file_.requests.size() - 1, name, *selection);
  }

  static std::optional<std::string> selection_of(std::string_view term) {
    constexpr std::string_view kBody = "response.body";
    if (term.starts_with(kBody)) return json_selection(term.substr(kBody.size()));
    const std::string_view argument = before(after(term, "\"'"), "\"'");
    if (term.starts_with("jsonPath(response.body,")) return json_selection(after(argument, "$"));
    if (!term.starts_with("response.headers.value")) return std::nullopt;
    const std::string_view rest = after(term, ")");
    if (rest.empty() || rest == "[0]") return "header:" + std::string(argument);
    const bool is_last_segment = rest == ".split(\"/\").pop()" || rest == ".split('/').pop()";
    if (is_last_segment && ascii_lower(argument) == "location") return "location:-1";
    return std::nullopt;
  }

  size_t line_;
  bool has_reply_;
  HttpVariables& variables_;
  RequestFile& file_;
  std::map<std::string, std::string, std::less<>> locals_;
};

}  // namespace

void apply_script(std::string_view script, size_t line, bool has_reply, HttpVariables& variables,
                  RequestFile& file) {
  Script(line, has_reply, variables, file).read(script);
}

}  // namespace seedbed::examples::files
