#include "sim/history/formats/whole_number.h"

#include <algorithm>
#include <charconv>
#include <string>

namespace seedbed {
namespace {

template <class Integer>
std::optional<Integer> all_as_integer(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace

std::optional<int64_t> whole_number(std::string_view text) {
  constexpr int64_t kMaxZeros = 19;
  const size_t mark = std::min(text.find_first_of("eE"), text.size());
  const std::optional<int32_t> exponent =
      mark == text.size() ? std::optional(0) : all_as_integer<int32_t>(text.substr(mark + 1));
  const size_t point = std::min(text.find('.'), mark);
  if (!exponent || (point == text.size() && mark == text.size())) return std::nullopt;
  // The value is `digits` times ten to the power of `zeros`.
  std::string digits(text.substr(0, point));
  if (point < mark) digits += text.substr(point + 1, mark - point - 1);
  int64_t zeros = *exponent - static_cast<int64_t>(digits.size() - point);
  while (zeros < 0 && digits.size() > 1 && digits.back() == '0' && is_digit(*(digits.end() - 2))) {
    digits.pop_back();
    ++zeros;
  }
  if (zeros < 0 || zeros > kMaxZeros) return std::nullopt;
  return all_as_integer<int64_t>(digits.append(static_cast<size_t>(zeros), '0'));
}

std::optional<int64_t> whole_number(const Datum& datum) {
  if (datum.is(DatumKind::kInteger)) return datum.integer();
  return datum.is(DatumKind::kNumber) ? whole_number(datum.text()) : std::nullopt;
}

}  // namespace seedbed
