// clocks.start_date: the day on which the programs of a run believe that it begins.
#pragma once

#include <charconv>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/time.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// The time from 1970 until "2024-05-14T10:23:17" in UTC, or until the midnight with which
// "2024-01-01" begins. Nothing if `date` has another form, or lies outside of the years that a
// clock in nanoseconds can show.
inline std::optional<Duration> time_of_date(std::string_view date) {
  constexpr unsigned kFirstYear = 1971;
  constexpr unsigned kLastYear = 2200;
  std::string form(date);
  for (char& c : form) c = c >= '0' && c <= '9' ? '0' : c;
  if (form != "0000-00-00" && form != "0000-00-00T00:00:00") return std::nullopt;
  const auto number_at = [&](size_t offset, size_t digits) {
    unsigned value = 0;
    if (offset < date.size()) std::from_chars(&date[offset], &date[offset] + digits, value);
    return value;
  };
  const unsigned year = number_at(0, 4);
  const std::chrono::year_month_day day{std::chrono::year(static_cast<int>(year)),
                                        std::chrono::month(number_at(5, 2)),
                                        std::chrono::day(number_at(8, 2))};
  if (!day.ok() || year < kFirstYear || year > kLastYear) return std::nullopt;
  const std::chrono::hours hours(number_at(11, 2));
  const std::chrono::minutes minutes(number_at(14, 2));
  const std::chrono::seconds seconds(number_at(17, 2));
  if (hours.count() > 23 || minutes.count() > 59 || seconds.count() > 59) return std::nullopt;
  return std::chrono::sys_days(day).time_since_epoch() + hours + minutes + seconds;
}

// The scenario must be valid.
inline Duration start_of_wall_clock(const run::Scenario& data) {
  const std::string_view date = data.clocks().start_date();
  return time_of_date(date.empty() ? "2024-01-01" : date).value();
}

}  // namespace seedbed
