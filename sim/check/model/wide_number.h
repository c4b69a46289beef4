// Sums of 64-bit amounts, which need more than 64 bits to be exact.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace seedbed {

using WideNumber = __int128;

// The value of a decimal text; nullopt if it is none, or has more than 36 digits. No history has
// enough 64-bit amounts to make such a number overflow.
inline std::optional<WideNumber> wide_number(std::string_view text) {
  constexpr size_t kMaxDigits = 36;
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  if (text.empty() || text.size() > kMaxDigits) return std::nullopt;
  WideNumber value = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    value = value * 10 + (c - '0');
  }
  return negative ? -value : value;
}

}  // namespace seedbed
