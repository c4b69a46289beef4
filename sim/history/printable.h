// Arbitrary bytes as text for people: UTF-8 in any script stays as it is, and everything that a
// terminal would act on becomes an escape.
//
//   printable("größe\x1b[2J\xff");        // größe\x1b[2J\xff, with visible backslashes
//   display_width("東京");                // 4
//   leading_columns("東京", 3);           // 東
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace seedbed {

// One UTF-8 character (RFC 3629, section 4), or one byte that begins none.
struct Utf8Character {
  uint32_t code = 0;  // the code point; if not `valid`, the byte
  size_t size = 1;    // in bytes
  bool valid = false;
};

// Decodes the first character of `text`, which must not be empty.
Utf8Character decode_utf8(std::string_view text);

// False for invalid bytes, C0 and C1 controls, DEL, and the characters that override the direction
// of the text after them.
bool is_printable(const Utf8Character& character);

// Returns `text` with each character that is not printable replaced: \xNN for a C0 control or an
// invalid byte, \uNNNN for the others. The second form is also valid inside a JSON string.
std::string printable(std::string_view text);

// The number of terminal columns that `text` takes: two for each East Asian wide character, and one
// for any other. Never more than text.size().
size_t display_width(std::string_view text);

// The longest prefix, or suffix, of whole characters that takes at most `columns` columns.
std::string_view leading_columns(std::string_view text, size_t columns);
std::string_view trailing_columns(std::string_view text, size_t columns);

}  // namespace seedbed
