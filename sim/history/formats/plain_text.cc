#include "sim/history/formats/plain_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/code_points.h"
#include "sim/history/formats/encoding.h"

namespace seedbed {

std::string plain_text(std::string_view bytes) {
  const PlainInput plain({.files = {{.bytes = bytes}}});
  std::string text(plain.input().files[0].bytes);
  std::erase(text, '\r');
  return text;
}

std::string plain_text(std::string_view bytes, std::string_view name) {
  std::string text = plain_text(bytes);
  for (size_t at = 0, size = 0; at < text.size(); at += size) {
    size = first_code_point(std::string_view(text).substr(at)).size;
    if (size > 0 && text[at] != '\0') continue;
    throw ConfigError(fmt::format(
        "{}:{}: {}: save the file as UTF-8", name, std::ranges::count(text.substr(0, at), '\n') + 1,
        size == 0 ? "the line is not UTF-8"
                  : "the line has a zero byte, as UTF-16 without a byte-order mark has"));
  }
  return text;
}

}  // namespace seedbed
