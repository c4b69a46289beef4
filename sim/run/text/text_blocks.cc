#include "sim/run/text/text_blocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "sim/run/scenario.pb.h"

namespace seedbed {
namespace {

// A word, number, quoted string or symbol. Protobuf's own tokenizer gives no offsets.
struct TextToken {
  std::string_view text;
  size_t offset = 0;
  size_t line = 1;
  size_t column = 1;
  size_t indent = 1;  // the column of the first token of its line

  bool opens() const { return text == "{" || text == "<"; }
  bool closes() const { return text == "}" || text == ">"; }
};

bool is_word_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-' || c == '.';
}

size_t end_of_token(std::string_view text, size_t begin) {
  const char first = text[begin];
  size_t end = begin + 1;
  if (first == '"' || first == '\'') {
    while (end < text.size() && text[end] != first && text[end] != '\n') {
      end += text[end] == '\\' ? 2 : 1;
    }
    return end < text.size() && text[end] == first ? end + 1 : std::min(end, text.size());
  }
  while (is_word_character(first) && end < text.size() && is_word_character(text[end])) ++end;
  return end;
}

std::vector<TextToken> tokens_in(std::string_view text) {
  std::vector<TextToken> tokens;
  size_t line = 1;
  size_t line_begin = 0;
  for (size_t at = 0; at < text.size();) {
    if (text[at] == '\n') {
      ++line;
      line_begin = ++at;
    } else if (text[at] == '#') {
      at = std::min(text.find('\n', at), text.size());
    } else if (std::string_view(" \t\r\v\f").find(text[at]) != std::string_view::npos) {
      ++at;
    } else {
      const size_t end = end_of_token(text, at);
      const size_t column = at - line_begin + 1;
      const bool begins_line = tokens.empty() || tokens.back().line != line;
      tokens.push_back({.text = text.substr(at, end - at),
                        .offset = at,
                        .line = line,
                        .column = column,
                        .indent = begins_line ? column : tokens.back().indent});
      at = end;
    }
  }
  return tokens;
}

// The name of the field whose value begins at that token.
std::string_view name_before(const std::vector<TextToken>& tokens, size_t index) {
  if (index > 0 && tokens[index - 1].text == ":") --index;
  return index > 0 ? tokens[index - 1].text : std::string_view();
}

bool is_whole_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

void blank_range(std::string& text, size_t begin, size_t end) {
  for (size_t at = begin; at < end; ++at) {
    if (text[at] != '\n' && text[at] != '\t') text[at] = ' ';
  }
}

}  // namespace

std::string with_ranges_expanded(std::string_view scenario) {
  using google::protobuf::Descriptor;
  const std::vector<TextToken> tokens = tokens_in(scenario);
  std::vector<const Descriptor*> types{run::Scenario::descriptor()};  // null: not known
  const auto type_of_value = [&](size_t index) -> const Descriptor* {
    if (types.back() == nullptr) return nullptr;
    const auto* field = types.back()->FindFieldByName(std::string(name_before(tokens, index)));
    return field == nullptr ? nullptr : field->message_type();
  };
  std::string expanded;
  size_t copied = 0;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const TextToken& token = tokens[i];
    if (token.opens()) {
      types.push_back(type_of_value(i));
    } else if (token.closes() && types.size() > 1) {
      types.pop_back();
    } else if (is_whole_number(token.text) && type_of_value(i) == run::Range::descriptor()) {
      expanded += scenario.substr(copied, token.offset - copied);
      expanded += fmt::format("{{ min: {0} max: {0} }}", token.text);
      copied = token.offset + token.text.size();
    }
  }
  return expanded.append(scenario.substr(copied));
}

std::optional<std::string> take_block(std::string& text, std::string_view name) {
  const std::vector<TextToken> tokens = tokens_in(text);
  size_t depth = 0;
  size_t begin = 0;  // of the content; 0 until the block is found
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].opens()) {
      if (depth++ == 0 && name_before(tokens, i) == name) begin = tokens[i].offset + 1;
    } else if (tokens[i].closes() && depth > 0 && --depth == 0 && begin != 0) {
      std::string content = text.substr(0, tokens[i].offset);
      blank_range(content, 0, begin);
      blank_range(text, begin, tokens[i].offset);
      return content;
    }
  }
  return std::nullopt;
}

void edit_blocks(std::string& text, std::string_view name,
                 const std::function<void(std::string& content)>& edit) {
  const std::string original = text;
  const std::vector<TextToken> tokens = tokens_in(original);
  size_t depth = 0;
  size_t begin = 0;  // of the content; 0 outside of such a block
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].opens()) {
      if (depth++ == 0 && name_before(tokens, i) == name) begin = tokens[i].offset + 1;
    } else if (tokens[i].closes() && depth > 0 && --depth == 0 && begin != 0) {
      std::string content = original.substr(0, tokens[i].offset);
      blank_range(content, 0, begin);
      edit(content);
      text.replace(begin, content.size() - begin, content, begin);
      begin = 0;
    }
  }
}

std::string_view first_token(std::string_view text) {
  const std::vector<TextToken> tokens = tokens_in(text);
  return tokens.empty() ? std::string_view() : tokens.front().text;
}

std::optional<TextPosition> position_of_name(std::string_view text, std::string_view name) {
  size_t to_skip = 0;  // for a name such as "no_rows[2]"
  if (const size_t bracket = name.find('['); bracket != std::string_view::npos) {
    std::from_chars(name.data() + bracket + 1, name.data() + name.size(), to_skip);
    name = name.substr(0, bracket);
  }
  std::optional<TextPosition> found;
  for (const TextToken& token : tokens_in(text)) {
    if (token.text != name) continue;
    found = {.line = static_cast<size_t>(token.line), .column = static_cast<size_t>(token.column)};
    if (to_skip-- == 0) break;
  }
  return found;
}

std::string unclosed_brace(std::string_view text, std::string_view place) {
  const std::vector<TextToken> tokens = tokens_in(text);
  std::vector<size_t> open;
  // A missing brace makes an inner block take the closing brace of an outer one. The indentation
  // shows which block that is.
  std::optional<size_t> suspect;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const TextToken& token = tokens[i];
    // The line of an unterminated string hides its braces; protobuf reports that error better.
    const bool is_string = token.text.starts_with('"') || token.text.starts_with('\'');
    if (is_string && (token.text.size() == 1 || token.text.back() != token.text.front())) return "";
    if (!open.empty() && !suspect && token.column == token.indent) {
      const size_t indent = tokens[open.back()].indent;
      if (token.closes() ? token.indent < indent : token.indent <= indent) suspect = open.back();
    }
    if (token.text == "{") open.push_back(i);
    if (token.text == "}" && !open.empty()) open.pop_back();
  }
  if (open.empty()) return "";
  const size_t brace = suspect.value_or(open.back());
  const std::string_view name = name_before(tokens, brace);
  return fmt::format("{}:{}:{}: the '{{' of '{}' is never closed: add a '}}'", place,
                     tokens[brace].line, tokens[brace].column, name == "]" ? "options" : name);
}

std::string indented(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (result.empty() || result.back() == '\n') result += "  ";
    result += c;
  }
  return result;
}

}  // namespace seedbed
