#include "sim/os/secrets/gate.h"

#include <fmt/format.h>

#include <charconv>
#include <cstdint>
#include <optional>

#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

constexpr std::string_view kEscapeLetters = "nrt\"'\\";
constexpr std::string_view kEscapedBytes = "\n\r\t\"'\\";

// Nothing if `quoted` has an escape that protobuf's printer does not write.
std::optional<std::string> bytes_of_field(std::string_view quoted) {
  std::string bytes;
  for (size_t at = 0; at < quoted.size(); ++at) {
    if (quoted[at] != '\\' || at + 1 == quoted.size()) {
      bytes += quoted[at];
    } else if (const size_t i = kEscapeLetters.find(quoted[++at]); i != std::string_view::npos) {
      bytes += kEscapedBytes[i];
    } else {
      const std::string_view digits = quoted.substr(at, 3);
      uint8_t byte = 0;
      const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), byte, 8);
      if (read.ec != std::errc()) return std::nullopt;
      bytes += static_cast<char>(byte);
      at += static_cast<size_t>(read.ptr - digits.data()) - 1;
    }
  }
  return bytes;
}

std::string field_of_bytes(std::string_view bytes) {
  std::string quoted;
  for (const char c : bytes) {
    if (const size_t i = kEscapedBytes.find(c); i != std::string_view::npos) {
      quoted += {'\\', kEscapeLetters[i]};
    } else if (c < ' ' || c > '~') {
      quoted += fmt::format("\\{:03o}", static_cast<uint8_t>(c));
    } else {
      quoted += c;
    }
  }
  return quoted;
}

// Replaces each quoted text by `change(bytes, before)`. `before` ends with the name of its field.
template <class Function>
std::string with_fields_changed(std::string_view text, const Function& change) {
  std::string result;
  for (size_t at = 0; (at = text.find_first_of("\"'#")) != std::string_view::npos;) {
    const bool is_comment = text[at] == '#';
    size_t end = at + 1;
    while (end < text.size() && text[end] != '\n' && (is_comment || text[end] != text[at]))
      end += !is_comment && text[end] == '\\' ? 2 : 1;
    if (end >= text.size()) break;
    const std::string_view quoted = text.substr(at + 1, end - at - 1);
    const std::optional<std::string> bytes = is_comment ? std::nullopt : bytes_of_field(quoted);
    const std::string changed = bytes ? change(*bytes, text.substr(0, at)) : "";
    result += text.substr(0, at + 1);
    result += bytes && changed != *bytes ? field_of_bytes(changed) : std::string(quoted);
    result += text[end];
    text.remove_prefix(end + 1);
  }
  return result.append(text);
}

}  // namespace

std::string concealed_fields(std::string_view text) {
  if (!knows_secrets()) return std::string(text);
  return with_fields_changed(
      text, [](const std::string& bytes, std::string_view) { return concealed(bytes); });
}

std::string resolved_fields(std::string_view text) {
  if (referenced_secrets(text).empty()) return std::string(text);
  return with_fields_changed(text, [](const std::string& bytes, std::string_view before) {
    return before.ends_with(" env: ") ? bytes : resolved(bytes);
  });
}

std::string masked_fields(std::string_view text) {
  if (!knows_secrets()) return std::string(text);
  return with_fields_changed(text, [](const std::string& bytes, std::string_view before) {
    const bool is_quote = before.ends_with("about: ") || before.ends_with("message: ") ||
                          before.ends_with("output: ");
    if (!is_quote) return masked(concealed(bytes));
    // The last words of a program may be a single one, which looks like a name.
    return masked_quote(" " + concealed(bytes)).substr(1);
  });
}

std::string disguised_fields(std::string_view text) {
  return with_fields_changed(text, [](const std::string& bytes, std::string_view before) {
    const std::string stored = concealed(bytes);
    return disguised(before.ends_with(" env: ") ? stored : with_made_up_values(stored));
  });
}

}  // namespace seedbed
