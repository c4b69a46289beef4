#include "protocols/crdt/core/value_text.h"

namespace seedbed::crdt {
namespace {

void append_quoted(std::string_view text, std::string* to) {
  *to += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') *to += '\\';
    *to += c;
  }
  *to += '"';
}

}  // namespace

std::string quoted(std::string_view text) {
  std::string quoted;
  append_quoted(text, &quoted);
  return quoted;
}

std::string unquoted(std::string_view text) {
  if (text.size() < 2 || text.front() != '"') return std::string(text);
  std::string unquoted;
  for (size_t i = 1; i + 1 < text.size(); ++i) {
    if (text[i] == '\\') ++i;
    unquoted += text[i];
  }
  return unquoted;
}

std::string text_of_set(const std::vector<std::string>& elements) {
  std::string text = "{";
  for (const std::string& element : elements) {
    if (text.size() > 1) text += ", ";
    append_quoted(element, &text);
  }
  text += '}';
  return text;
}

std::string text_of_register(const std::optional<std::string>& value) {
  return value ? crdt::quoted(*value) : "nothing";
}

std::string text_of_flag(bool is_on) { return is_on ? "on" : "off"; }

std::string text_of_counter(int64_t value) { return std::to_string(value); }

std::string text_of_map(const std::vector<std::pair<std::string, std::string>>& fields) {
  std::string text = "{";
  for (const auto& [name, value] : fields) {
    if (text.size() > 1) text += ", ";
    text.append(name).append(": ").append(value);
  }
  text += '}';
  return text;
}

bool is_untouched(std::string_view value) {
  return value == "{}" || value == "\"\"" || value == "nothing" || value == "off" || value == "0";
}

}  // namespace seedbed::crdt
