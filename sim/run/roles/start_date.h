// clocks.start_date: the day on which the programs of a run believe that it begins.
#pragma once

#include <charconv>
#include <chrono>
#include <optional>
#include <string_view>

#include "sim/core/time.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// The time from 1970 until the midnight with which "2024-01-01" begins. Nothing if `date` has
// another form, or lies outside of the years that a clock in nanoseconds can show.
inline std::optional<Duration> midnight_of(std::string_view date) {
  constexpr unsigned kFirstYear = 1971;
  constexpr unsigned kLastYear = 2200;
  if (date.size() != std::string_view("2024-01-01").size() || date[4] != '-' || date[7] != '-')
    return std::nullopt;
  const auto number_at = [&](size_t offset, size_t digits) {
    unsigned value = 0;
    const char* const end = date.data() + offset + digits;
    return std::from_chars(date.data() + offset, end, value).ptr == end ? value : 0;
  };
  const unsigned year = number_at(0, 4);
  const std::chrono::year_month_day day{std::chrono::year(static_cast<int>(year)),
                                        std::chrono::month(number_at(5, 2)),
                                        std::chrono::day(number_at(8, 2))};
  if (!day.ok() || year < kFirstYear || year > kLastYear) return std::nullopt;
  return std::chrono::sys_days(day).time_since_epoch();
}

// The scenario must be valid.
inline Duration start_of_wall_clock(const run::Scenario& data) {
  const std::string_view date = data.clocks().start_date();
  return midnight_of(date.empty() ? "2024-01-01" : date).value();
}

}  // namespace seedbed
