// Small functions on texts that the readers of request files share.
//
//   before("a=b=c", "=")            // "a"
//   after("a=b=c", "=")             // "b=c"
//   encoded_target("/a b/{{id}}")   // "/a%20b/{{id}}"
#pragma once

#include <string>
#include <string_view>

namespace seedbed::examples::files {

inline bool is_digit(char c) { return c >= '0' && c <= '9'; }
inline bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
inline bool is_letter_or_digit(char c) { return is_letter(c) || is_digit(c); }
// False for an empty text.
bool is_number(std::string_view text);

template <class Part>
bool contains(std::string_view text, const Part& part) {
  return text.find(part) != std::string_view::npos;
}
// `words` is separated by single blanks.
bool is_among(std::string_view word, std::string_view words);

// The parts around the first of any of the `separators`. Without one, all of `text` lies before.
std::string_view before(std::string_view text, std::string_view separators);
std::string_view after(std::string_view text, std::string_view separators);
// The part after the last of them, or all of `text`.
std::string_view after_last(std::string_view text, std::string_view separators);

// --- Variables ---

inline bool is_name_character(char c) { return is_letter_or_digit(c) || contains("_.-", c); }
// "{{name}}", with '_' for each character that a name cannot have.
std::string variable(std::string_view name);
// The length of the {{name}} with which `text` begins, or 0.
size_t variable_length(std::string_view text);

// --- Encodings ---

// Percent-encodes what cannot be sent in a target, and keeps variables and existing escapes.
std::string encoded_target(std::string_view target);
// Percent-encodes a name or a value of a form, and keeps variables.
std::string encoded_component(std::string_view text);

}  // namespace seedbed::examples::files
