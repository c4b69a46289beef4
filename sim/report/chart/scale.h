// Scale: the range of a chart's axis, and its round ticks.
//
//   const Scale scale = linear_scale({.low = 0, .high = 4.3e6}, "ns");   // 0 ms, 1 ms, ... 5 ms
//   scale.fraction(2.5e6);                                               // 0.5
//
// A unit is printed after its number. The unit "ns" becomes µs, ms or s, whichever reads best.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

struct ScaleTick {
  double value = 0;
  std::string label;
};

struct ScaleRange {
  double low = 0;
  double high = 1;
};

struct Scale {
  ScaleRange range;  // low < high
  bool logarithmic = false;
  std::vector<ScaleTick> ticks;

  // 0 at the low end of the range, 1 at the high end.
  double fraction(double value) const;
};

// Covers `range` with at most about `intervals` steps of 1, 2 or 5 times a power of ten, none of
// them below `min_step`.
Scale linear_scale(ScaleRange range, std::string_view unit, int intervals = 5, double min_step = 0);

// Covers `range`, which is above 0, with ticks at powers of ten.
Scale logarithmic_scale(ScaleRange range, std::string_view unit);

// For measured values. Begins at 0, unless the values span so many orders of magnitude that only a
// logarithmic scale shows them all.
Scale scale_for_values(std::span<const double> values, std::string_view unit);

// For the positions along x. Logarithmic, if allowed, where they are closer to a geometric than to
// an arithmetic progression.
Scale scale_for_positions(std::span<const double> positions, std::string_view unit,
                          bool may_be_logarithmic);

// With three significant digits, or all before the point: "4.31 ms", "12,480/s". A share that is
// not exactly 100 % never reads so.
std::string quantity_text(double value, std::string_view unit);

}  // namespace seedbed
