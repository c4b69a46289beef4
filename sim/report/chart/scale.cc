#include "sim/report/chart/scale.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

namespace seedbed {
namespace {

constexpr double kRoundingError = 1e-9;

struct ShownUnit {
  std::string_view symbol;
  double size = 1;
};

// The unit in which values up to `magnitude` are written.
ShownUnit shown_unit(std::string_view unit, double magnitude) {
  if (unit != "ns") return {unit};
  if (magnitude >= 1e9) return {"s", 1e9};
  if (magnitude >= 1e6 || magnitude == 0) return {"ms", 1e6};
  return magnitude >= 1e3 ? ShownUnit{"µs", 1e3} : ShownUnit{"ns"};
}

int exponent_of(double value) {
  return static_cast<int>(std::floor(std::log10(std::abs(value)) + kRoundingError));
}

// `value` is in the shown unit already.
std::string fixed_text(double value, int decimals, std::string_view symbol) {
  std::string text = fmt::format("{:.{}f}", value == 0 ? 0.0 : value, std::clamp(decimals, 0, 12));
  const size_t first_digit = value < 0 ? 1 : 0;
  for (size_t at = std::min(text.find('.'), text.size()); at > first_digit + 3; at -= 3) {
    text.insert(at - 3, 1, ',');
  }
  return fmt::format("{}{}{}", text, symbol.empty() || symbol.starts_with('/') ? "" : " ", symbol);
}

// The smallest of 1, 2 or 5 times a power of ten that is at least `wanted`.
double round_step(double wanted) {
  const double power = std::pow(10.0, exponent_of(wanted));
  for (const double factor : {1.0, 2.0, 5.0}) {
    if (factor * power >= wanted * (1 - kRoundingError)) return factor * power;
  }
  return 10 * power;
}

}  // namespace

double Scale::fraction(double value) const {
  if (logarithmic) return std::log(value / range.low) / std::log(range.high / range.low);
  return (value - range.low) / (range.high - range.low);
}

Scale linear_scale(ScaleRange range, std::string_view unit, int intervals, double min_step) {
  const double magnitude = std::max(std::abs(range.low), std::abs(range.high));
  if (range.high - range.low <= magnitude * kRoundingError) {
    const double fallback = unit == "ns" ? 1e6 : 1;
    range = {.low = std::min(range.low, 0.0),
             .high = magnitude == 0 ? fallback : std::max(range.high, 0.0)};
  }
  const double step = round_step(std::max((range.high - range.low) / intervals, min_step));
  const double first = std::floor(range.low / step + kRoundingError);
  const double last = std::max(std::ceil(range.high / step - kRoundingError), first + 1);
  Scale scale{.range = {.low = first * step, .high = last * step}};
  const ShownUnit shown = shown_unit(unit, std::max(-scale.range.low, scale.range.high));
  for (int i = 0; first + i <= last; ++i) {
    const double value = (first + i) * step;
    scale.ticks.push_back(
        {value, fixed_text(value / shown.size, -exponent_of(step / shown.size), shown.symbol)});
  }
  return scale;
}

Scale logarithmic_scale(ScaleRange range, std::string_view unit) {
  // The ends are 1, 2 or 5 times a power of ten, so that no decade stays nearly empty.
  Scale scale{.range = {.low = 1 / round_step(1 / range.low), .high = round_step(range.high)},
              .logarithmic = true};
  const int first = exponent_of(scale.range.low);
  const int last = exponent_of(scale.range.high);
  const int stride = 1 + (last - first) / 8;
  const bool has_room = scale.range.high / scale.range.low <= 10'000 * (1 + kRoundingError);
  for (int exponent = first; exponent <= last; exponent += stride) {
    for (const double factor : {1.0, 2.0, 5.0}) {
      const double value = factor * std::pow(10.0, exponent);
      const double place = scale.fraction(value);
      if (place < -kRoundingError || place > 1 + kRoundingError) continue;
      if (factor != 1 && !has_room) continue;
      const ShownUnit shown = shown_unit(unit, value);
      const double number = value / shown.size;
      scale.ticks.push_back({value, fixed_text(number, -exponent_of(number), shown.symbol)});
    }
  }
  return scale;
}

Scale scale_for_values(std::span<const double> values, std::string_view unit) {
  constexpr double kMaxLinearRatio = 100;
  if (values.empty()) return {};
  const auto [low, high] = std::minmax_element(values.begin(), values.end());
  if (unit != "%" && *low > 0 && *high > *low * kMaxLinearRatio) {
    return logarithmic_scale({.low = *low, .high = *high}, unit);
  }
  return linear_scale({.low = std::min(*low, 0.0), .high = std::max(*high, 0.0)}, unit);
}

Scale scale_for_positions(std::span<const double> positions, std::string_view unit,
                          bool may_be_logarithmic) {
  constexpr double kMinLogarithmicRatio = 16;
  if (positions.empty()) return {};
  const std::set<double> distinct(positions.begin(), positions.end());
  const std::vector<double> sorted(distinct.begin(), distinct.end());
  const ScaleRange range{.low = sorted.front(), .high = sorted.back()};
  const double median = (sorted[sorted.size() / 2] + sorted[(sorted.size() - 1) / 2]) / 2;
  if (may_be_logarithmic && range.low > 0 && range.high >= range.low * kMinLogarithmicRatio &&
      median - range.low < (range.high - range.low) / 4) {
    return logarithmic_scale(range, unit);
  }
  const bool whole = std::all_of(sorted.begin(), sorted.end(),
                                 [](double value) { return value == std::floor(value); });
  return linear_scale(range, unit, 10, whole ? 1 : 0);
}

std::string quantity_text(double value, std::string_view unit) {
  const ShownUnit shown = shown_unit(unit, std::abs(value));
  const double number = value / shown.size;
  int decimals = number == 0 ? 0 : 2 - exponent_of(number);
  if (unit == "%" && value > 99.9 && value < 100) decimals = -exponent_of(100 - value);
  return fixed_text(number, decimals, shown.symbol);
}

}  // namespace seedbed
