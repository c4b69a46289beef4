#include "sim/programs/requests/files/texts.h"

#include <algorithm>
#include <cstdint>

namespace seedbed::examples::files {
namespace {

constexpr std::string_view kBase64Alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

std::string percent_encoded_except(std::string_view text, std::string_view kept) {
  constexpr std::string_view kHexDigits = "0123456789ABCDEF";
  std::string encoded;
  while (!text.empty()) {
    const size_t length = variable_length(text);
    if (length > 0 || is_letter_or_digit(text[0]) || contains(kept, text[0])) {
      encoded += text.substr(0, std::max<size_t>(length, 1));
    } else {
      const auto byte = static_cast<uint8_t>(text[0]);
      encoded += {'%', kHexDigits[byte / 16], kHexDigits[byte % 16]};
    }
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  return encoded;
}

}  // namespace

bool is_number(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, is_digit);
}

bool is_among(std::string_view word, std::string_view words) {
  for (; !words.empty(); words = after(words, " ")) {
    if (before(words, " ") == word) return true;
  }
  return false;
}

std::string_view before(std::string_view text, std::string_view separators) {
  return text.substr(0, text.find_first_of(separators));
}

std::string_view after(std::string_view text, std::string_view separators) {
  return text.substr(std::min(before(text, separators).size() + 1, text.size()));
}

std::string_view after_last(std::string_view text, std::string_view separators) {
  return text.substr(text.find_last_of(separators) + 1);
}

std::string variable(std::string_view name) {
  std::string text = "{{";
  for (const char c : name) text += is_name_character(c) ? c : '_';
  return text + (name.empty() ? "_}}" : "}}");
}

size_t variable_length(std::string_view text) {
  if (!text.starts_with("{{")) return 0;
  size_t end = 2;
  while (end < text.size() && is_name_character(text[end])) ++end;
  return end > 2 && text.substr(end).starts_with("}}") ? end + 2 : 0;
}

std::string encoded_target(std::string_view target) {
  return percent_encoded_except(target, "-._~!$&'()*+,;=:@/?%[]");
}

std::string encoded_component(std::string_view text) {
  return percent_encoded_except(text, "-._~");
}

std::string to_base64(std::string_view bytes) {
  std::string text;
  uint32_t bits = 0;
  uint32_t count = 0;
  for (const char byte : bytes) {
    bits = bits << 8U | static_cast<uint8_t>(byte);
    for (count += 8; count >= 6; count -= 6) text += kBase64Alphabet[bits >> (count - 6) & 63U];
  }
  if (count > 0) text += kBase64Alphabet[bits << (6 - count) & 63U];
  return text.append((4 - text.size() % 4) % 4, '=');
}

std::string from_base64(std::string_view text) {
  std::string bytes;
  uint32_t bits = 0;
  uint32_t count = 0;
  for (const char c : text) {
    const size_t value = kBase64Alphabet.find(c);
    if (value == std::string_view::npos) continue;
    bits = bits << 6U | static_cast<uint32_t>(value);
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes += static_cast<char>(bits >> count);
  }
  return bytes;
}

}  // namespace seedbed::examples::files
