// Cuts a text between two characters of UTF-8.
//
//   cut_with_dots("na\xc3\xafve", 3)   // "na.."
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace seedbed {

// The offset at which the character with the byte `offset` begins; at most the size of `text`.
inline size_t start_of_character(std::string_view text, size_t offset) {
  if (offset >= text.size()) return text.size();
  while (offset > 0 && (static_cast<unsigned char>(text[offset]) & 0xc0) == 0x80) --offset;
  return offset;
}

// At most `max_bytes` of `text`, followed by two dots if it has more.
inline std::string cut_with_dots(std::string_view text, size_t max_bytes) {
  const size_t length = start_of_character(text, max_bytes);
  return std::string(text.substr(0, length)) + (length < text.size() ? ".." : "");
}

}  // namespace seedbed
