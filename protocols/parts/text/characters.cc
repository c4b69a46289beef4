#include "protocols/parts/text/characters.h"

#include <algorithm>
#include <cstdint>

namespace seedbed::text {
namespace {

// Returns the length in bytes of the first character of `text`, or 0 if that is not well-formed
// UTF-8 (Unicode 15, table 3-7).
size_t first_character(std::string_view text) {
  const auto byte = [&](size_t at) -> uint32_t {
    return at < text.size() ? static_cast<unsigned char>(text[at]) : 0;
  };
  const auto follows = [&](size_t at, uint32_t low = 0x80, uint32_t high = 0xBF) {
    return byte(at) >= low && byte(at) <= high;
  };
  const uint32_t lead = byte(0);
  if (lead < 0x80) return 1;
  if (lead >= 0xC2 && lead <= 0xDF) return follows(1) ? 2 : 0;
  if (lead >= 0xE0 && lead <= 0xEF) {
    const uint32_t low = lead == 0xE0 ? 0xA0 : 0x80;   // no overlong encodings
    const uint32_t high = lead == 0xED ? 0x9F : 0xBF;  // no surrogates
    return follows(1, low, high) && follows(2) ? 3 : 0;
  }
  if (lead >= 0xF0 && lead <= 0xF4) {
    const uint32_t low = lead == 0xF0 ? 0x90 : 0x80;
    const uint32_t high = lead == 0xF4 ? 0x8F : 0xBF;  // nothing after U+10FFFF
    return follows(1, low, high) && follows(2) && follows(3) ? 4 : 0;
  }
  return 0;
}

}  // namespace

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](char byte) { return static_cast<unsigned char>(byte) < 0x80; });
}

size_t count_characters(std::string_view text) {
  return static_cast<size_t>(std::count_if(text.begin(), text.end(), begins_character));
}

size_t bytes_of(std::string_view text, size_t count) {
  size_t at = 0;
  while (at < text.size()) {
    if (begins_character(text[at]) && count-- == 0) break;
    ++at;
  }
  return at;
}

std::string whole_characters(std::string_view text) {
  std::string whole;
  while (!text.empty()) {
    const size_t length = first_character(text);
    whole += length == 0 ? std::string_view("\xEF\xBF\xBD") : text.substr(0, length);
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  return whole;
}

}  // namespace seedbed::text
