#include "sim/explore/sweep_axis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"

namespace seedbed {
namespace {

// A decimal number in billionths, so that 0.1..0.3:0.1 ends at exactly 0.3.
using Billionths = __int128;
constexpr Billionths kBillion = 1'000'000'000;

constexpr std::array<std::pair<std::string_view, FieldUnit>, 10> kFieldUnits{{
    {"_ns", {"ns", 1}},
    {"_us", {"ns", 1e3}},
    {"_ms", {"ns", 1e6}},
    {"_s", {"ns", 1e9}},
    {"_percent", {"%"}},
    {"permille", {"‰"}},
    {"ppm", {"ppm"}},
    {"_bytes", {"B"}},
    {"_kib", {"KiB"}},
    {"_mib", {"MiB"}},
}};

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find(separator, begin), text.size());
    parts.push_back(without_blanks(text.substr(begin, end - begin), " "));
    begin = end + 1;
  }
  return parts;
}

// "12", "-0.25": at most 18 digits before the point and 9 after it.
std::optional<Billionths> decimal_in(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  const size_t point = std::min(text.find('.'), text.size());
  const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
  if (point == 0 || point > 18 || fraction.size() > 9) return std::nullopt;
  Billionths value = 0;
  for (const char digit : fmt::format("{}{:0<9}", text.substr(0, point), fraction)) {
    if (digit < '0' || digit > '9') return std::nullopt;
    value = value * 10 + (digit - '0');
  }
  return negative ? -value : value;
}

std::string decimal_text(Billionths value) {
  const Billionths size = value < 0 ? -value : value;
  std::string text = fmt::format("{}{}.{:09}", value < 0 ? "-" : "", size / kBillion,
                                 static_cast<int64_t>(size % kBillion));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

// "5ms" in the unit of the field at `path`; nothing unless both are durations.
std::optional<Billionths> duration_in(std::string_view text, std::string_view path) {
  const FieldUnit own = unit_of_field(path);
  const size_t digits = std::min(text.find_first_not_of("-.0123456789"), text.size());
  const FieldUnit typed = unit_of_field(fmt::format("_{}", text.substr(digits)));
  const std::optional<Billionths> count = decimal_in(text.substr(0, digits));
  const bool is_one_unit = text.find('_') == std::string_view::npos;
  if (!count || !is_one_unit || own.symbol != "ns" || typed.symbol != "ns") return std::nullopt;
  return *count * static_cast<int64_t>(typed.factor) / static_cast<int64_t>(own.factor);
}

[[noreturn]] void refuse_axis_size() {
  throw ConfigError(fmt::format(
      "a sweep has at most {} points; take larger steps, as in 0..5000:500 or 1..4096:x2",
      kMaxSweepPoints));
}

// "A..B", "A..B:STEP" or "A..B:xFACTOR".
std::vector<std::string> expand_range(std::string_view text, std::string_view path) {
  const auto number = [&](std::string_view part) {
    std::optional<Billionths> value = decimal_in(part);
    if (!value) value = duration_in(part, path);
    if (value) return *value;
    throw ConfigError(fmt::format(
        "'{}' is not a number; a range is written as 0..50, 0..50:10 or 1..64:x2", part));
  };
  const size_t dots = text.find("..");
  const size_t colon = std::min(text.find(':', dots), text.size());
  const Billionths first = number(text.substr(0, dots));
  const Billionths last = number(text.substr(dots + 2, colon - dots - 2));
  const std::string_view step_text = colon == text.size() ? "1" : text.substr(colon + 1);
  const bool multiplies = step_text.starts_with('x');
  const Billionths step = number(step_text.substr(multiplies ? 1 : 0));
  if (last < first) throw ConfigError(fmt::format("the range {} ends before it begins", text));
  if (step <= 0) throw ConfigError(fmt::format("the step of {} must be above 0", text));
  const Billionths factor = step / kBillion;
  if (multiplies && (factor < 2 || step % kBillion != 0 || first <= 0)) {
    throw ConfigError(
        fmt::format("{} must begin above 0, and have a whole factor of at least 2", text));
  }
  std::vector<std::string> values;
  for (Billionths value = first;; value = multiplies ? value * factor : value + step) {
    if (values.size() == kMaxSweepPoints) refuse_axis_size();
    values.push_back(decimal_text(value));
    if (multiplies ? value > last / factor : value > last - step) return values;
  }
}

std::vector<std::string> expand_value(std::string_view text, std::string_view path) {
  if (text.empty()) throw ConfigError("a value is missing");
  const bool begins_as_number = text.find_first_of("-0123456789") == 0;
  if (begins_as_number && text.find("..") != std::string_view::npos) {
    return expand_range(text, path);
  }
  const std::optional<Billionths> duration = duration_in(text, path);
  return {duration ? decimal_text(*duration) : std::string(text)};
}

// Adds the steps of one item of the list: "5", "1..3", "1/3" or "1..3/2..4".
void add_axis_item(SweepAxis& axis, std::string_view item) {
  const size_t fields = axis.paths.size();
  std::vector<std::string_view> parts = fields == 1 ? std::vector{item} : split_at(item, '/');
  if (parts.size() == 1) parts.assign(fields, item);
  if (parts.size() != fields) {
    throw ConfigError(fmt::format("{} has {} values for {} fields", item, parts.size(), fields));
  }
  std::vector<std::vector<std::string>> columns;
  size_t count = 1;
  for (size_t i = 0; i < fields; ++i) {
    const size_t size = columns.emplace_back(expand_value(parts[i], axis.paths[i])).size();
    if (size != 1 && count != 1 && size != count) {
      throw ConfigError(fmt::format("the ranges of {} differ in length", item));
    }
    count = std::max(count, size);
  }
  if (axis.steps.size() + count > kMaxSweepPoints) refuse_axis_size();
  for (size_t row = 0; row < count; ++row) {
    std::vector<std::string>& step = axis.steps.emplace_back();
    for (const auto& column : columns) step.push_back(column[std::min(row, column.size() - 1)]);
  }
}

SweepAxis read_axis(std::string_view text) {
  const size_t equals = text.find('=');
  if (equals == std::string_view::npos) {
    throw ConfigError(
        "expected PATH=VALUES, as in servers=3,5,7 or network.loss_permille=0..50:10");
  }
  SweepAxis axis;
  for (const std::string_view path : split_at(text.substr(0, equals), ',')) {
    if (path.empty()) throw ConfigError("a path is missing");
    axis.paths.emplace_back(path);
  }
  for (const std::string_view item : split_at(text.substr(equals + 1), ',')) {
    add_axis_item(axis, item);
  }
  std::set<std::string> labels;
  for (size_t step = 0; step < axis.steps.size(); ++step) {
    if (labels.insert(axis.label(step)).second) continue;
    throw ConfigError(fmt::format("the value {} occurs twice", axis.label(step)));
  }
  return axis;
}

}  // namespace

std::string SweepAxis::name() const { return join_with(paths, ","); }

std::string SweepAxis::label(size_t step) const {
  const std::vector<std::string>& values = steps[step];
  const bool same = std::count(values.begin(), values.end(), values.front()) == std::ssize(values);
  return same ? values.front() : join_with(values, "/");
}

std::optional<std::vector<double>> SweepAxis::numbers() const {
  std::vector<double> result;
  std::set<Billionths> seen;
  for (const std::vector<std::string>& step : steps) {
    const std::optional<Billionths> value = decimal_in(step.front());
    if (!value || !seen.insert(*value).second) return std::nullopt;
    result.push_back(static_cast<double>(*value) / static_cast<double>(kBillion));
  }
  return result;
}

SweepAxis parse_sweep_axis(std::string_view text) {
  try {
    return read_axis(text);
  } catch (const ConfigError& error) {
    throw ConfigError(fmt::format("--sweep {}: {}", text, error.what()));
  }
}

FieldUnit unit_of_field(std::string_view path) {
  if (path.ends_with(".min") || path.ends_with(".max")) path.remove_suffix(4);
  for (const auto& [ending, unit] : kFieldUnits) {
    if (path.ends_with(ending)) return unit;
  }
  return {};
}

}  // namespace seedbed
