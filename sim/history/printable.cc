#include "sim/history/printable.h"

#include <fmt/format.h>

#include "sim/core/code_points.h"

namespace seedbed {
namespace {

// fmt knows which characters are wide: it pads only a narrow one to two columns.
size_t columns_of_character(std::string_view text, const Utf8Character& character) {
  if (character.size < 3) return 1;
  return fmt::format("{:2}", text.substr(0, character.size)).size() == character.size ? 2 : 1;
}

}  // namespace

Utf8Character decode_utf8(std::string_view text) {
  const uint32_t lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return {.code = lead, .valid = true};
  const auto [code, size] = first_code_point(text);
  if (size == 0) return {.code = lead};
  return {.code = code, .size = size, .valid = true};
}

bool is_printable(const Utf8Character& character) {
  const uint32_t code = character.code;
  const bool control = code < 0x20 || (code >= 0x7f && code < 0xa0);
  const bool overrides_direction = code == 0x202d || code == 0x202e;
  return character.valid && !control && !overrides_direction;
}

std::string printable(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const Utf8Character character = decode_utf8(text);
    if (is_printable(character)) {
      result += text.substr(0, character.size);
    } else if (!character.valid || character.code < 0x20) {
      result += fmt::format("\\x{:02x}", character.code);
    } else {
      result += fmt::format("\\u{:04x}", character.code);
    }
    text.remove_prefix(character.size);
  }
  return result;
}

size_t display_width(std::string_view text) {
  size_t columns = 0;
  while (!text.empty()) {
    const Utf8Character character = decode_utf8(text);
    columns += columns_of_character(text, character);
    text.remove_prefix(character.size);
  }
  return columns;
}

std::string_view leading_columns(std::string_view text, size_t columns) {
  std::string_view rest = text;
  while (!rest.empty()) {
    const Utf8Character character = decode_utf8(rest);
    const size_t width = columns_of_character(rest, character);
    if (width > columns) break;
    columns -= width;
    rest.remove_prefix(character.size);
  }
  return text.substr(0, text.size() - rest.size());
}

std::string_view trailing_columns(std::string_view text, size_t columns) {
  // A column has at most four bytes. The loop drops what is left of a character that this splits.
  constexpr size_t kMaxBytes = 4;
  if (text.size() / kMaxBytes > columns)
    text = text.substr(text.size() - kMaxBytes * (columns + 1));
  for (size_t width = display_width(text); width > columns;) {
    const Utf8Character character = decode_utf8(text);
    width -= columns_of_character(text, character);
    text.remove_prefix(character.size);
  }
  return text;
}

}  // namespace seedbed
