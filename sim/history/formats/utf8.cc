#include "sim/history/formats/utf8.h"

#include <fmt/format.h>

#include "sim/core/code_points.h"

namespace seedbed {

bool is_utf8(std::string_view bytes) {
  for (size_t at = 0; at < bytes.size();) {
    const size_t length = first_code_point(bytes.substr(at)).size;
    if (length == 0) return false;
    at += length;
  }
  return true;
}

std::string as_utf8(std::string_view bytes) {
  std::string text;
  for (size_t at = 0; at < bytes.size();) {
    const size_t length = first_code_point(bytes.substr(at)).size;
    if (length == 0) {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(bytes[at++]));
    } else {
      text += bytes.substr(at, length);
      at += length;
    }
  }
  return text;
}

void append_code_point(std::string* text, uint32_t code) {
  if (!append_utf8(*text, code)) *text += fmt::format("\\u{:04x}", code);
}

}  // namespace seedbed
