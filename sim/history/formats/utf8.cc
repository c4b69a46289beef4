#include "sim/history/formats/utf8.h"

#include <fmt/format.h>

#include "sim/history/printable.h"

namespace seedbed {
namespace {

// How many bytes the character at `at` has; 0 if there is none.
size_t length_at(std::string_view bytes, size_t at) {
  if (static_cast<unsigned char>(bytes[at]) < 0x80) return 1;
  const Utf8Character character = decode_utf8(bytes.substr(at));
  return character.valid ? character.size : 0;
}

}  // namespace

bool is_utf8(std::string_view bytes) {
  for (size_t at = 0; at < bytes.size();) {
    const size_t length = length_at(bytes, at);
    if (length == 0) return false;
    at += length;
  }
  return true;
}

std::string as_utf8(std::string_view bytes) {
  std::string text;
  for (size_t at = 0; at < bytes.size();) {
    const size_t length = length_at(bytes, at);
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
  const auto add = [&](uint32_t byte) { text->push_back(static_cast<char>(byte)); };
  if (code < 0x80) {
    add(code);
  } else if (code < 0x800) {
    add(0xc0 | (code >> 6));
    add(0x80 | (code & 0x3f));
  } else if (code >= 0xd800 && code < 0xe000) {
    *text += fmt::format("\\u{:04x}", code);
  } else if (code < 0x10000) {
    add(0xe0 | (code >> 12));
    add(0x80 | ((code >> 6) & 0x3f));
    add(0x80 | (code & 0x3f));
  } else {
    add(0xf0 | (code >> 18));
    add(0x80 | ((code >> 12) & 0x3f));
    add(0x80 | ((code >> 6) & 0x3f));
    add(0x80 | (code & 0x3f));
  }
}

}  // namespace seedbed
