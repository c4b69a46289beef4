// Case, blanks, splitting and quoting of text. Nothing here depends on the locale. Private to
// Seedbed's own sources.
//
//   split("a,,b,", ',')              // "a", "", "b", ""
//   split_terminated("a,,b,", ',')   // "a", "", "b"
//   split_words("a,,b,", ",")        // "a", "b"
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// Both change only the 26 letters of ASCII.
inline std::string ascii_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}
inline std::string ascii_upper(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return upper;
}

// A view of `text` without the characters of `blanks` at either end.
inline std::string_view without_blanks(std::string_view text, std::string_view blanks = " \t\r\n") {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

// The parts between separators, including empty ones. An empty text has no parts.
inline std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (size_t begin = 0; !text.empty() && begin <= text.size();) {
    const size_t end = std::min(text.find(separator, begin), text.size());
    parts.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

// The parts that std::getline reads: a terminator at the end of `text` begins no further part.
inline std::vector<std::string> split_terminated(std::string_view text, char terminator) {
  std::vector<std::string> parts = split(text, terminator);
  if (text.ends_with(terminator)) parts.pop_back();
  return parts;
}

// The parts between any of the characters of `separators`, except for empty ones.
inline std::vector<std::string> split_words(std::string_view text, std::string_view separators) {
  std::vector<std::string> words;
  for (size_t begin = text.find_first_not_of(separators); begin != std::string_view::npos;) {
    const size_t end = text.find_first_of(separators, begin);
    words.emplace_back(text.substr(begin, end - begin));
    begin = text.find_first_not_of(separators, end);
  }
  return words;
}

// `text` between single quotes. Each single quote within it becomes `escaped_quote`.
inline std::string in_single_quotes(std::string_view text, std::string_view escaped_quote) {
  std::string quoted = "'";
  for (const char& c : text) quoted += c == '\'' ? escaped_quote : std::string_view(&c, 1);
  return quoted + "'";
}

}  // namespace seedbed
