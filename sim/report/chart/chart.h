// Chart: panels of points over one x axis, written as a self-contained SVG.
//
//   Chart chart{.title = "raft/calm", .x = {.title = "servers"}, .series = {"raft"}};
//   chart.panels.push_back({.title = "Median latency", .unit = "ns",
//                           .points = {{{.x = 3, .y = 4e6}, {.x = 5, .y = 5e6}}}});
//   file.write(to_svg(chart));
//
// The same chart gives the same bytes. Every text may hold any bytes: the writer escapes them.
// Units are those of scale.h.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace seedbed {

// The number of distinct pairs of a colour and a marker.
inline constexpr size_t kMaxChartSeries = 42;

struct ChartPoint {
  double x = 0;             // on an axis of categories: the position in their list
  std::optional<double> y;  // nothing: a gap in the line
  std::string tooltip;
  bool flagged = false;  // gets a ring, which Chart::flag_meaning explains
};

struct ChartPanel {
  std::string title;
  std::string unit;
  std::vector<std::vector<ChartPoint>> points;  // for each of Chart::series
};

struct ChartXAxis {
  std::string title;
  std::string unit;
  std::vector<std::string> categories;  // empty: the axis is numeric
  std::vector<double> includes;         // values that a numeric axis covers besides the points
  bool may_be_logarithmic = false;
};

// An interval of x, drawn as a bar in a lane above the panels. Bars with one label have one colour.
struct ChartBar {
  size_t lane = 0;
  double from = 0;
  double to = 0;
  std::string label;
  std::string tooltip;
};

// An interval of x that is shaded in every panel.
struct ChartBand {
  double from = 0;
  double to = 0;
  bool strong = false;  // drawn in red, and visible however short
  std::string label;    // for the legend: the first of each strength is shown
  std::string tooltip;
};

struct Chart {
  std::string title;
  ChartXAxis x;
  std::vector<std::string> series;  // the legend leaves out an empty name
  std::vector<ChartPanel> panels;
  bool scatter = false;  // small markers without lines, for many points
  std::string flag_meaning;
  std::vector<ChartBar> bars;
  std::vector<ChartBand> bands;
  std::vector<std::string> notes;  // paragraphs below the panels
};

std::string to_svg(const Chart& chart);

}  // namespace seedbed
