// UTF-8 helpers. A character is a code point, not a grapheme cluster.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace seedbed::text {

constexpr bool begins_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0) != 0x80;
}
// True if every character of `text` is one byte long.
bool is_ascii(std::string_view text);
// Returns the number of code points in `text`.
size_t count_characters(std::string_view text);
// Returns the length in bytes of the first `count` characters of `text`.
size_t bytes_of(std::string_view text, size_t count);
// Returns `text` with each byte that is not valid UTF-8 replaced by U+FFFD.
std::string whole_characters(std::string_view text);

}  // namespace seedbed::text
