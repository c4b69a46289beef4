#include "sim/history/long_values.h"

#include <fmt/format.h>

#include <vector>

#include "sim/history/printable.h"

namespace seedbed {
namespace {

constexpr size_t kColumnsAround = 16;  // on each side of a difference

bool look_alike(std::string_view a, std::string_view b) {
  return a.size() == b.size() && a != b && in_quotes(a) == in_quotes(b);
}

// True if the values have a long common beginning and then diverge, and in_quotes() cuts one of
// them. Two reads of a list that has lost or reordered an element are such values.
bool begin_alike(std::string_view a, std::string_view b) {
  const auto is_cut = [](std::string_view value) { return !in_quotes(value).ends_with('"'); };
  return a.starts_with(leading_columns(b, kColumnsAround)) && !a.starts_with(b) &&
         !b.starts_with(a) && (is_cut(a) || is_cut(b));
}

// The offset of the first character in which two values differ. Neither begins with the other.
size_t first_difference(std::string_view a, std::string_view b) {
  size_t at = 0;
  while (at < a.size()) {
    const size_t size = decode_utf8(a.substr(at)).size;
    if (a.substr(at, size) != b.substr(at, size)) break;
    at += size;
  }
  return at;
}

std::string excerpt_around(std::string_view value, size_t at) {
  const std::string_view before = trailing_columns(value.substr(0, at), kColumnsAround);
  const std::string_view after = leading_columns(value.substr(at), kColumnsAround);
  return in_quotes(fmt::format("{}{}{}{}", before.size() < at ? "..." : "", before, after,
                               at + after.size() < value.size() ? "..." : ""));
}

std::vector<std::string_view> quoted_values_of(const Entry& entry) {
  std::vector<std::string_view> values{entry.operation.argument};
  if (entry.operation.expected) values.emplace_back(*entry.operation.expected);
  if (entry.ok() && entry.response.output) values.emplace_back(*entry.response.output);
  return values;
}

// Describes the first pair of values that `are_alike` accepts.
std::string difference_clause(const Entry& suspect, std::span<const Entry* const> entries,
                              bool (*are_alike)(std::string_view, std::string_view),
                              std::string_view likeness) {
  for (const std::string_view own : quoted_values_of(suspect)) {
    for (const Entry* entry : entries) {
      for (const std::string_view other : quoted_values_of(*entry)) {
        if (!are_alike(own, other)) continue;
        const size_t at = first_difference(own, other);
        return fmt::format(
            "; the values that {} differ after {} bytes: the {} by c{} has {}, and the {} by c{} "
            "has {}",
            likeness, at, suspect.operation.function, number(suspect.client),
            excerpt_around(own, at), entry->operation.function, number(entry->client),
            excerpt_around(other, at));
      }
    }
  }
  return "";
}

}  // namespace

std::string in_quotes_beside(std::string_view value, std::string_view other) {
  if (!look_alike(value, other)) return in_quotes(value);
  return fmt::format("{} ({} bytes)", excerpt_around(value, first_difference(value, other)),
                     value.size());
}

std::string hidden_difference(const Entry& suspect, std::span<const Entry* const> entries) {
  const std::string clause = difference_clause(suspect, entries, look_alike, "look alike");
  return clause.empty() ? difference_clause(suspect, entries, begin_alike, "begin alike") : clause;
}

}  // namespace seedbed
