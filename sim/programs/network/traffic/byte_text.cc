#include "sim/programs/network/traffic/byte_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/core/code_points.h"
#include "sim/core/codes.h"
#include "sim/core/utf8.h"

namespace seedbed::programs::traffic {
namespace {

constexpr size_t kMaxShownBytes = 200;
constexpr size_t kMinWordBytes = 4;
constexpr size_t kMaxHexBytes = 16;

bool is_printable(char c) { return c >= ' ' && c <= '~'; }

// The length of the UTF-8 character at the start of `bytes`; 0 if that is none, or a control.
size_t text_character_size(std::string_view bytes) {
  const auto [code, size] = first_code_point(bytes);
  const bool is_control = code < ' ' || (code >= 0x7f && code < 0xa0);
  return !is_control || code == '\r' || code == '\n' || code == '\t' ? size : 0;
}

// Takes text off `bytes`, until another byte comes or the result has `limit` bytes.
std::string take_escaped_text(std::string_view& bytes, size_t limit = std::string::npos) {
  std::string text;
  while (!bytes.empty() && text.size() < limit) {
    const size_t size = text_character_size(bytes);
    if (size == 0) break;
    const char c = bytes.front();
    text += c == '\r' ? "\\r" : c == '\n' ? "\\n" : c == '\t' ? "\\t" : bytes.substr(0, size);
    bytes.remove_prefix(size);
  }
  return text;
}

std::string binary_summary(std::string_view bytes, uint64_t total) {
  std::string text = fmt::format("{} byte{}", total, total == 1 ? "" : "s");
  const char* separator = ": ";
  while (!bytes.empty() && text.size() < kMaxShownBytes) {
    const size_t size = std::find_if_not(bytes.begin(), bytes.end(), is_printable) - bytes.begin();
    if (size >= kMinWordBytes)
      text.append(std::exchange(separator, " "))
          .append(bytes.substr(0, std::min(size, kMaxShownBytes)));
    bytes.remove_prefix(std::min(size + 1, bytes.size()));
  }
  return text;
}

// The end stays, because that is where a long statement has its conditions.
std::string without_middle(std::string text) {
  if (text.size() <= kMaxTextBytes) return text;
  const size_t head = start_of_character(text, kMaxTextBytes * 2 / 3);
  const size_t tail = start_of_character(text, text.size() - kMaxTextBytes / 3);
  return text.replace(head, tail - head, " .. ");
}

}  // namespace

std::string readable(std::string_view bytes) {
  std::string_view rest = bytes;
  std::string text = take_escaped_text(rest, kMaxShownBytes);
  if (rest.empty()) return text;
  return text.size() >= kMaxShownBytes ? fmt::format("{}... ({} bytes)", text, bytes.size())
                                       : binary_summary(bytes, bytes.size());
}

std::string field_text(std::string_view bytes, uint64_t size) {
  const bool is_cut = size > bytes.size();
  std::string_view rest = bytes;
  std::string text = take_escaped_text(rest, is_cut ? kMaxTextBytes : std::string::npos);
  if (is_cut && (rest.empty() || text.size() >= kMaxTextBytes))
    return fmt::format("{} .. ({} bytes)", text, size);
  if (rest.empty()) return without_middle(std::move(text));
  return fmt::format("<{}>", binary_summary(bytes, std::max<uint64_t>(size, bytes.size())));
}

std::string statement_text(std::string_view sql) {
  std::string line;
  while (!sql.empty()) {
    const size_t end = std::min(sql.find_first_of("\r\n"), sql.size());
    if (end > 0) line.append(line.empty() ? "" : " ").append(sql.substr(0, end));
    sql.remove_prefix(std::min(sql.find_first_not_of(" \t\r\n", end), sql.size()));
  }
  // A binary literal must not hide the statement around it.
  std::string text;
  for (std::string_view rest = line; !rest.empty();) {
    text += take_escaped_text(rest);
    if (rest.empty()) break;
    text += hex_text(rest.substr(0, 1));
    rest.remove_prefix(1);
  }
  return text.empty() ? "(empty statement)" : without_middle(std::move(text));
}

std::string sql_value_text(std::string_view bytes) {
  std::string_view rest = bytes;
  const std::string text = without_middle(take_escaped_text(rest));
  if (!rest.empty()) return hex_text(bytes);
  const size_t digits = text.starts_with('-') ? 1 : 0;
  const bool is_number =
      text.size() > digits && text.find_first_not_of("0123456789.", digits) == std::string::npos;
  return is_number ? text : fmt::format("'{}'", text);
}

std::string hex_text(std::string_view bytes) {
  const std::string text = "\\x" + to_hex(bytes.substr(0, kMaxHexBytes));
  return bytes.size() > kMaxHexBytes ? text + ".." : text;
}

void append_item(std::string& list, std::string_view separator, std::string_view item,
                 size_t limit) {
  if (list.size() < limit) {
    list.append(list.empty() ? "" : separator).append(item);
  } else if (!list.ends_with(" ..")) {
    list += " ..";
  }
}

}  // namespace seedbed::programs::traffic
