// Writes from top to bottom: title, legend, lanes of bars, panels, notes.
#include "sim/report/chart/chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

#include "sim/report/chart/scale.h"
#include "sim/report/chart/svg_text.h"

namespace seedbed {
namespace {

// In pixels.
constexpr double kChartWidth = 900;
constexpr double kChartMargin = 20;
constexpr double kChartTextWidth = kChartWidth - 2 * kChartMargin;
constexpr double kPlotRight = kChartWidth - 44;  // leaves room for half of the last tick's label
constexpr double kPlotInset = 12;                // keeps markers off the left and right edges
constexpr double kChartLine = 18;
constexpr double kLegendSymbol = 38;
constexpr double kLaneHeight = 20;

// Okabe and Ito's palette for colour-blind readers, without its yellow, which is faint on white.
constexpr std::array<std::string_view, 7> kSeriesColours{"#0072b2", "#d55e00", "#009e73", "#000000",
                                                         "#cc79a7", "#e69f00", "#56b4e9"};
// Paths around the current point. 6 and 7 are coprime, so 42 series differ.
constexpr std::array<std::string_view, 6> kMarkers{
    "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0z",                  // circle
    "m-3.5-3.5h7v7h-7z",                                   // square
    "m0-5l5 8.5h-10z",                                     // triangle
    "m0-5l5 5-5 5-5-5z",                                   // diamond
    "m0 5l5-8.5h-10z",                                     // triangle, pointing down
    "m-1.5-5h3v3.5h3.5v3h-3.5v3.5h-3v-3.5h-3.5v-3h3.5z"};  // cross
constexpr std::array<std::string_view, 6> kDashes{"none", "7 4", "2 3", "9 3 2 3", "13 4", "4 6"};
static_assert(kSeriesColours.size() * kMarkers.size() == kMaxChartSeries);
constexpr double kScatterMarkerScale = 0.6;

// Light, so that black labels can stand on them, and without the red of a strong band.
constexpr std::array<std::string_view, 8> kBarColours{"#99c2ea", "#eedd88", "#7fd1b9", "#c9b8e8",
                                                      "#f5b97a", "#cccccc", "#c9d86b", "#a5e5f5"};
constexpr std::string_view kWeakBand = R"(fill="#0072b2" fill-opacity="0.09")";
constexpr std::string_view kStrongBand = R"(fill="#cc0033" fill-opacity="0.3")";

struct Pixel {
  double x = 0;
  double y = 0;
};

struct Box {
  Pixel corner;
  double width = 0;
  double height = 0;
};

std::string tooltip_of(std::string_view text) {
  return text.empty() ? "" : fmt::format("<title>{}</title>", escaped_xml(text));
}

std::string text_at(Pixel at, std::string_view text, std::string_view attributes = "") {
  return fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\"{}{}>{}</text>\n", at.x, at.y,
                     attributes.empty() ? "" : " ", attributes, escaped_xml(text));
}

std::string rectangle(const Box& box, std::string_view paint, std::string_view tooltip = "") {
  return fmt::format(R"(<rect x="{:.1f}" y="{:.1f}" width="{:.1f}" height="{:.1f}" {}>{}</rect>)"
                     "\n",
                     box.corner.x, box.corner.y, box.width, box.height, paint, tooltip_of(tooltip));
}

std::string rule(Pixel from, Pixel to, std::string_view colour) {
  return fmt::format("<path d=\"M{:.1f} {:.1f}L{:.1f} {:.1f}\" stroke=\"{}\"/>\n", from.x, from.y,
                     to.x, to.y, colour);
}

std::string ring_at(Pixel at) {
  return fmt::format(R"(<circle cx="{:.1f}" cy="{:.1f}" r="9" fill="none" stroke="#cc0033" )"
                     "stroke-width=\"1.6\"/>\n",
                     at.x, at.y);
}

std::string_view colour_of(size_t series) { return kSeriesColours[series % kSeriesColours.size()]; }

std::string series_line(size_t series, std::string_view path) {
  return fmt::format(
      "<path d=\"{}\" fill=\"none\" stroke=\"{}\" stroke-width=\"1.8\" stroke-dasharray=\"{}\"/>\n",
      path, colour_of(series), kDashes[series / kSeriesColours.size() % kDashes.size()]);
}

// Takes its colour from the group around it.
std::string marker_at(size_t series, Pixel at, double scale, std::string_view tooltip) {
  return fmt::format("<path transform=\"translate({:.1f} {:.1f}){}\" d=\"M0 0{}\">{}</path>\n",
                     at.x, at.y, scale == 1 ? "" : fmt::format("scale({})", scale),
                     kMarkers[series % kMarkers.size()], tooltip_of(tooltip));
}

std::string in_colour(size_t series, std::string_view markers) {
  return fmt::format("<g fill=\"{}\">\n{}</g>\n", colour_of(series), markers);
}

class ChartWriter {
 public:
  explicit ChartWriter(const Chart& chart) : chart_(chart) {
    std::vector<double> positions = chart.x.includes;
    for (const ChartPanel& panel : chart.panels) {
      std::vector<double> values;
      for (const auto& series : panel.points) {
        for (const ChartPoint& point : series) {
          positions.push_back(point.x);
          if (point.y) values.push_back(*point.y);
        }
      }
      for (const ScaleTick& tick : y_.emplace_back(scale_for_values(values, panel.unit)).ticks) {
        left_ = std::max(left_, kChartMargin + svg_text_width(tick.label) + 6);
      }
    }
    x_ = scale_for_positions(positions, chart.x.unit, chart.x.may_be_logarithmic);
    for (const ChartBar& bar : chart.bars) {
      if (bar_label_index(bar.label) == bar_labels_.size()) bar_labels_.push_back(bar.label);
    }
  }

  std::string write() {
    constexpr double kTitleScale = 1.5;  // 16 px bold against 12 px
    top_ += 8;
    out_ += text_at({kChartMargin, top_}, shortened_to(chart_.title, kChartTextWidth / kTitleScale),
                    R"(font-size="16" font-weight="bold")");
    top_ += 10;
    write_series_legend();
    write_other_legend();
    write_bars();
    for (size_t i = 0; i < chart_.panels.size(); ++i) write_panel(chart_.panels[i], y_[i]);
    top_ += 8;
    for (const std::string& note : chart_.notes) {
      for (const std::string& line : wrapped_to(note, kChartTextWidth)) {
        top_ += kChartLine;
        out_ += text_at({kChartMargin, top_}, line, R"(fill="#555")");
      }
    }
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" width="{0}" height="{1}" viewBox="0 0 {0} {1}" )"
        R"(role="img" aria-label="{2}" font-family="Helvetica, Arial, sans-serif" font-size="12" )"
        "fill=\"#1c2024\">\n<rect width=\"{0}\" height=\"{1}\" fill=\"#fff\"/>\n{3}</svg>\n",
        kChartWidth, std::ceil(top_ + kChartMargin), escaped_xml(chart_.title), out_);
  }

 private:
  bool has_categories() const { return !chart_.x.categories.empty(); }
  bool has_lines() const { return !chart_.scatter && !has_categories(); }
  double category_width() const {
    return (kPlotRight - left_) / static_cast<double>(chart_.x.categories.size());
  }

  double x_of(double value) const {
    if (has_categories()) return left_ + (value + 0.5) * category_width();
    return left_ + kPlotInset + x_.fraction(value) * (kPlotRight - left_ - 2 * kPlotInset);
  }

  // Within a category the series stand side by side, so that equal values do not hide each other.
  double offset_of(size_t series) const {
    if (!has_categories()) return 0;
    const auto count = static_cast<double>(chart_.series.size());
    const double gap = std::min(16.0, 0.8 * category_width() / count);
    return (static_cast<double>(series) - (count - 1) / 2) * gap;
  }

  size_t bar_label_index(const std::string& label) const {
    return static_cast<size_t>(std::find(bar_labels_.begin(), bar_labels_.end(), label) -
                               bar_labels_.begin());
  }
  std::string bar_paint(const std::string& label) const {
    return fmt::format("fill=\"{}\"", kBarColours[bar_label_index(label) % kBarColours.size()]);
  }

  // Puts `name` into the legend, in a cell at least `width` wide. Returns the left end of the
  // place for its symbol.
  Pixel add_to_legend(std::string_view name, double width = 0) {
    constexpr double kGap = 16;
    const double room = kChartTextWidth - kLegendSymbol;
    width = kLegendSymbol + std::min(std::max(width, svg_text_width(name)), room);
    if (legend_x_ + width > kChartWidth - kChartMargin) {
      legend_x_ = kChartMargin;
      top_ += kChartLine + 2;
    }
    const Pixel symbol{legend_x_, top_ - 4};
    out_ += fmt::format("<g>{}{}</g>\n", tooltip_of(name),
                        text_at({legend_x_ + kLegendSymbol, top_}, shortened_to(name, room)));
    legend_x_ += width + kGap;
    return symbol;
  }

  void write_series_legend() {
    double widest = 0;
    for (const std::string& name : chart_.series) widest = std::max(widest, svg_text_width(name));
    for (size_t i = 0; i < chart_.series.size(); ++i) {
      if (chart_.series[i].empty()) continue;
      const Pixel at = add_to_legend(chart_.series[i], widest);
      if (has_lines()) out_ += series_line(i, fmt::format("M{:.1f} {:.1f}h32", at.x, at.y));
      out_ += in_colour(i, marker_at(i, {at.x + 16, at.y}, 1, ""));
    }
  }

  void write_other_legend() {
    constexpr size_t kMaxBarLabels = 16;
    const auto add_swatch = [this](std::string_view label, std::string_view paint) {
      const Pixel at = add_to_legend(label);
      out_ += rectangle({{at.x + 4, at.y - 6}, 26, 12}, paint);
    };
    legend_x_ = kChartWidth;
    if (!chart_.flag_meaning.empty()) {
      const Pixel at = add_to_legend(chart_.flag_meaning);
      out_ += ring_at({at.x + 16, at.y});
    }
    for (const bool strong : {false, true}) {
      const auto band = std::find_if(chart_.bands.begin(), chart_.bands.end(),
                                     [&](const ChartBand& one) { return one.strong == strong; });
      if (band != chart_.bands.end()) add_swatch(band->label, strong ? kStrongBand : kWeakBand);
    }
    legend_x_ = kChartWidth;
    for (size_t i = 0; i < std::min(bar_labels_.size(), kMaxBarLabels); ++i) {
      add_swatch(bar_labels_[i], bar_paint(bar_labels_[i]));
    }
  }

  void write_bars() {
    if (chart_.bars.empty()) return;
    top_ += kChartLine;
    double bottom = top_;
    for (const ChartBar& bar : chart_.bars) {
      const Box box{{x_of(bar.from), top_ + static_cast<double>(bar.lane) * kLaneHeight},
                    std::max(x_of(bar.to) - x_of(bar.from), 1.0),
                    kLaneHeight - 3};
      out_ += rectangle(box, bar_paint(bar.label), bar.tooltip);
      if (svg_text_width(bar.label) <= box.width) {
        out_ += text_at({box.corner.x + box.width / 2, box.corner.y + 13}, bar.label,
                        R"(text-anchor="middle" pointer-events="none")");
      }
      bottom = std::max(bottom, box.corner.y + box.height);
    }
    top_ = bottom - 8;
  }

  void write_panel(const ChartPanel& panel, const Scale& y) {
    constexpr double kBoldScale = 1.2;
    const double height = chart_.panels.size() == 1 ? 340 : 220;
    top_ += 32;
    out_ += text_at({kChartMargin, top_},
                    shortened_to(panel.title + (y.logarithmic ? " (logarithmic scale)" : ""),
                                 kChartTextWidth / kBoldScale),
                    R"(font-size="13" font-weight="bold")");
    const Box box{{left_, top_ + 18}, kPlotRight - left_, height};
    const double bottom = box.corner.y + height;
    for (const bool strong : {false, true}) {
      for (const ChartBand& band : chart_.bands) {
        if (band.strong != strong) continue;
        const double width = std::max(x_of(band.to) - x_of(band.from), strong ? 2.0 : 1.0);
        out_ += rectangle({{x_of(band.from), box.corner.y}, width, height},
                          strong ? kStrongBand : kWeakBand, band.tooltip);
      }
    }
    for (const ScaleTick& tick : y.ticks) {
      const double at = bottom - y.fraction(tick.value) * height;
      out_ += rule({left_, at}, {kPlotRight, at}, "#e1e4e8");
      out_ += text_at({left_ - 6, at + 4}, tick.label, R"(text-anchor="end")");
    }
    if (y.ticks.empty()) {
      out_ += text_at({left_ + box.width / 2, bottom - height / 2}, "no data",
                      R"(text-anchor="middle" fill="#555")");
    }
    top_ = bottom;
    write_x_axis();
    for (size_t i = 0; i < panel.points.size(); ++i) write_series(i, panel.points[i], y, box);
  }

  void write_x_axis() {
    out_ += rule({left_, top_}, {kPlotRight, top_}, "#555");
    const size_t lines = has_categories() ? write_categories() : write_ticks();
    top_ += static_cast<double>(lines) * 14 + 24;
    const std::string scale = x_.logarithmic && !has_categories() ? " (logarithmic scale)" : "";
    out_ += text_at({(left_ + kPlotRight) / 2, top_},
                    shortened_to(chart_.x.title + scale, kPlotRight - left_),
                    R"(text-anchor="middle" fill="#555")");
  }

  void write_tick(double value, const std::vector<std::string>& lines) {
    const double x = x_of(value);
    out_ += rule({x, top_}, {x, top_ + 5}, "#555");
    for (size_t i = 0; i < lines.size(); ++i) {
      out_ += text_at({x, top_ + 19 + 14 * static_cast<double>(i)}, lines[i],
                      R"(text-anchor="middle")");
    }
  }

  // Every how many ticks there is room for a label of `width`.
  size_t stride_for(double width, size_t ticks) const {
    const double needed = (width + 8) * static_cast<double>(ticks) / (kPlotRight - left_);
    return static_cast<size_t>(std::max(std::ceil(needed), 1.0));
  }

  // Both return how many lines their labels take.
  size_t write_ticks() {
    double widest = 0;
    for (const ScaleTick& tick : x_.ticks) widest = std::max(widest, svg_text_width(tick.label));
    const size_t stride = stride_for(widest, x_.ticks.size());
    for (size_t i = 0; i < x_.ticks.size(); i += stride) {
      write_tick(x_.ticks[i].value, {x_.ticks[i].label});
    }
    return 1;
  }

  size_t write_categories() {
    constexpr size_t kMaxLines = 4;
    constexpr double kMinWrappedWidth = 7 * kSvgColumnWidth;
    const std::vector<std::string>& names = chart_.x.categories;
    double widest = 0;
    for (const std::string& name : names) widest = std::max(widest, svg_text_width(name));
    const size_t stride = stride_for(std::min(widest, kMinWrappedWidth), names.size());
    const double room = category_width() * static_cast<double>(stride) - 8;
    size_t tallest = 1;
    for (size_t i = 0; i < names.size(); i += stride) {
      const auto lines = wrapped_to(shortened_to(names[i], room * (kMaxLines - 1)), room);
      write_tick(static_cast<double>(i), lines);
      tallest = std::max(tallest, lines.size());
    }
    return tallest;
  }

  void write_series(size_t series, std::vector<ChartPoint> points, const Scale& y, const Box& box) {
    std::stable_sort(points.begin(), points.end(),
                     [](const ChartPoint& a, const ChartPoint& b) { return a.x < b.x; });
    std::string path;
    std::string markers;
    bool after_gap = true;
    for (const ChartPoint& point : points) {
      const double height = point.y ? y.fraction(*point.y) : 0;
      const Pixel at{x_of(point.x) + offset_of(series), box.corner.y + (1 - height) * box.height};
      if (point.y) {
        path += fmt::format("{}{:.1f} {:.1f}", after_gap ? 'M' : 'L', at.x, at.y);
        markers += marker_at(series, at, chart_.scatter ? kScatterMarkerScale : 1, point.tooltip);
        if (point.flagged) markers += ring_at(at);
      }
      after_gap = !point.y;
    }
    if (path.empty()) return;
    if (has_lines()) out_ += series_line(series, path);
    out_ += in_colour(series, markers);
  }

  const Chart& chart_;
  Scale x_;                              // unused if the axis has categories
  std::vector<Scale> y_;                 // for each panel
  std::vector<std::string> bar_labels_;  // distinct, in the order of their first bars
  double left_ = 64;                     // of all panels
  double top_ = kChartMargin;            // the lowest line written so far
  double legend_x_ = kChartWidth;        // of the legend's next cell; kChartWidth begins a new row
  std::string out_;
};

}  // namespace

std::string to_svg(const Chart& chart) { return ChartWriter(chart).write(); }

}  // namespace seedbed
