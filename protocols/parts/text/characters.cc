#include "protocols/parts/text/characters.h"

#include <algorithm>

#include "sim/core/code_points.h"

namespace seedbed::text {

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
    const size_t length = first_code_point(text).size;
    whole += length == 0 ? std::string_view("\xEF\xBF\xBD") : text.substr(0, length);
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  return whole;
}

}  // namespace seedbed::text
