#include "sim/run/other_notation.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <vector>

#include "sim/core/strings.h"
#include "sim/history/formats/lines.h"
#include "sim/run/script.h"

namespace seedbed {
namespace {

// Strips the comment that begins at the first unquoted '#'.
std::string without_comment(std::string_view line) {
  char quote = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    if (quote != 0) {
      if (line[i] == quote) quote = 0;
    } else if (line[i] == '"' || line[i] == '\'') {
      quote = line[i];
    } else if (line[i] == '#') {
      return std::string(trimmed(line.substr(0, i)));
    }
  }
  return std::string(trimmed(line));
}

std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines = split_terminated(text, '\n');
  for (std::string& line : lines) line = without_comment(line);
  return lines;
}

bool is_name(std::string_view word) {
  if (word.empty() || std::isdigit(static_cast<unsigned char>(word.front())) != 0) return false;
  for (const char c : word) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_') return false;
  }
  return true;
}

bool is_number(std::string_view word) {
  return !word.empty() && word.find_first_not_of("-0123456789") == std::string_view::npos;
}

// Converts a duration to the field's unit: "5s" becomes "5000" for a field in milliseconds.
std::string in_unit_of(std::string_view name, std::string_view value) {
  const Duration unit = name.ends_with("_ms") ? Duration(1ms) : Duration(1us);
  const auto duration = duration_from_words(value);
  if (!duration || !(name.ends_with("_ms") || name.ends_with("_us"))) return {};
  return fmt::format("{}", *duration / unit);
}

std::string value_in_our_notation(std::string_view name, std::string value);

// Quotes each word of a list such as "[pass, violation]".
std::string list_in_our_notation(std::string_view name, std::string_view inside) {
  std::string list;
  while (!inside.empty()) {
    const std::string_view one = inside.substr(0, inside.find(','));
    inside.remove_prefix(std::min(one.size() + 1, inside.size()));
    list += (list.empty() ? "" : ", ") + value_in_our_notation(name, std::string(trimmed(one)));
  }
  return "[" + list + "]";
}

std::string value_in_our_notation(std::string_view name, std::string value) {
  while (value.ends_with(',')) value.pop_back();
  if (const std::string converted = in_unit_of(name, value); !converted.empty()) return converted;
  if (value.size() > 1 && value.front() == '[' && value.back() == ']') {
    return list_in_our_notation(name, std::string_view(value).substr(1, value.size() - 2));
  }
  const bool quoted = value.front() == '"' || value.front() == '\'';
  if (quoted || is_number(value) || value == "true" || value == "false") return value;
  return '"' + value + '"';
}

// The name in the last line before `at` that opens a block, such as "dose:".
std::string name_around(const std::vector<std::string>& lines, size_t at) {
  for (size_t i = at; i-- > 0;) {
    const std::string& line = lines[i];
    if (line.ends_with(':') && is_name(line.substr(0, line.size() - 1))) {
      return line.substr(0, line.size() - 1);
    }
  }
  return {};
}

// Converts "name: value", with any quoting, to text format. Empty if `line` has another form.
std::string field_in_our_notation(std::string_view line) {
  const size_t colon = line.find(':');
  if (colon == std::string_view::npos) return {};
  std::string name(trimmed(line.substr(0, colon)));
  if (name.size() > 2 && name.front() == name.back() && (name[0] == '"' || name[0] == '\'')) {
    name = name.substr(1, name.size() - 2);
  }
  if (!is_name(name)) return {};
  const std::string value(trimmed(line.substr(colon + 1)));
  if (value.empty() || value == "{") return name + " {";
  return fmt::format("{}: {}", name, value_in_our_notation(name, value));
}

// Converts a list item such as "- fault: crash" below "dose:". Empty if it has no parent field.
std::string item_in_our_notation(const std::vector<std::string>& lines, size_t at) {
  const std::string name = name_around(lines, at);
  const std::string item = lines[at].substr(2);
  const std::string field = field_in_our_notation(item);
  if (name.empty()) return {};
  if (field.empty()) return fmt::format("{}: {}", name, value_in_our_notation(name, item));
  return fmt::format("{} {{ {} ... }}", name, field);
}

std::string habit_of(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    if (line.empty()) continue;
    if (line.starts_with('{')) return "JSON";
    break;
  }
  for (const std::string& line : lines) {
    if (line.starts_with("- ") || line.starts_with("---") || line.ends_with(':')) return "YAML";
  }
  return {};
}

}  // namespace

Remedy in_our_notation(std::string_view text, int number) {
  const std::vector<std::string> lines = lines_of(text);
  if (number < 1 || static_cast<size_t>(number) > lines.size()) return {};
  size_t at = static_cast<size_t>(number) - 1;
  // If the previous line lacks a value, the parser reports the error only on this line.
  size_t before = at;
  while (before > 0 && lines[before - 1].empty()) --before;
  if (before > 0 && lines[before - 1].ends_with(':')) at = before - 1;
  Remedy remedy{.habit = habit_of(lines), .line = static_cast<int>(at) + 1};
  const std::string& line = lines[at];
  if (remedy.habit == "JSON" || line == "{" || line.starts_with("---")) {
    remedy.advice =
        remedy.habit == "JSON" ? "give the file a name that ends in .json" : "leave this line out";
    return remedy;
  }
  std::string better =
      line.starts_with("- ") ? item_in_our_notation(lines, at) : field_in_our_notation(line);
  if (better.ends_with('{')) better += " ... }";
  if (!better.empty() && better != line) remedy.advice = fmt::format("write `{}`", better);
  return remedy;
}

}  // namespace seedbed
