#include "sim/programs/compose/stop_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

namespace seedbed::compose_file {
namespace {

// Of a duration as Go writes it: "1m30s", "1.5s", "0".
std::optional<double> milliseconds_in(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789.";
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}, {"ms", 1}, {"us", 1e-3}, {"ns", 1e-6}};
  if (text == "0") return 0;
  double sum = 0;
  do {
    const std::string_view digits = text.substr(0, text.find_first_not_of(kDigits));
    text.remove_prefix(digits.size());
    const std::string_view name = text.substr(0, text.find_first_of(kDigits));
    text.remove_prefix(name.size());
    const auto* const unit =
        std::ranges::find_if(kUnits, [&](const auto& known) { return known.first == name; });
    double count = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), count);
    if (unit == std::end(kUnits) || error != std::errc() || end != digits.end())
      return std::nullopt;
    sum += count * unit->second;
  } while (!text.empty());
  return sum;
}

}  // namespace

bool is_duration(std::string_view text) {
  constexpr double kDayMs = 86'400'000;
  const std::optional<double> length = milliseconds_in(text);
  return length && *length <= kDayMs;
}

int64_t milliseconds_of(const Tree& duration) {
  if (!is_duration(duration.text()))
    duration.refuse(
        fmt::format("'{}' is no duration of up to a day, such as 1m30s", duration.text()));
  return std::lround(milliseconds_in(duration.text()).value_or(0));
}

void add_stop_options(const RoleDraft& role, Tree& options) {
  if (const Tree& signal = role.service.keys["stop_signal"]; !signal.is_null()) {
    options.set("stop_signal", Tree(signal.text(), signal.place));
  } else if (!role.stop_signal.empty()) {
    options.set("stop_signal", role.stop_signal);
  }
  const Tree& period = role.service.keys["stop_grace_period"];
  if (!period.is_null()) options.set("stop_grace_ms", std::to_string(milliseconds_of(period)));
}

}  // namespace seedbed::compose_file
