#include "sim/check/stored_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/core/join.h"
#include "sim/core/stored_values.h"
#include "sim/history/printable.h"

namespace seedbed {
namespace {

constexpr size_t kLongest = 60;

bool is_readable(std::string_view text) { return printable(text) == text; }

std::string shortened(std::string text) {
  if (display_width(text) <= kLongest) return text;
  return std::string(leading_columns(text, kLongest - 2)) + "..";
}

}  // namespace

std::string stored_text(std::string_view value) {
  if (is_readable(value)) return shortened(fmt::format("\"{}\"", value));
  if (const auto number = decode_number(value)) return fmt::format("{}", *number);
  const std::vector<std::string> list = decode_list(value);
  if (std::all_of(list.begin(), list.end(), is_readable)) {
    return shortened(fmt::format("[{}]", join_with(list, " ")));
  }
  return fmt::format("{} bytes", value.size());
}

}  // namespace seedbed
