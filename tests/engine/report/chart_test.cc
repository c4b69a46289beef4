#include "sim/report/chart/chart.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/report/chart/scale.h"
#include "sim/report/chart/svg_text.h"

namespace seedbed {
namespace {

using Labels = std::vector<std::string>;
using Numbers = std::vector<double>;

Labels labels_of(const Scale& scale) {
  Labels labels;
  for (const ScaleTick& tick : scale.ticks) labels.push_back(tick.label);
  return labels;
}

// What stands between each `open` and the next `close`.
Labels all_between(const std::string& text, const std::string& open, const std::string& close) {
  Labels found;
  for (size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    found.push_back(text.substr(at, text.find(close, at) - at));
  }
  return found;
}

Chart chart_of(std::vector<ChartPoint> points) {
  return {.series = {""}, .panels = {{.title = "y", .points = {std::move(points)}}}};
}

TEST(ChartScale, TicksAreRoundAndHaveAUnitThatReadsWell) {
  EXPECT_EQ(labels_of(scale_for_values(Numbers{1.2e6, 4.3e6}, "ns")),
            (Labels{"0 ms", "1 ms", "2 ms", "3 ms", "4 ms", "5 ms"}));
  EXPECT_EQ(labels_of(scale_for_values(Numbers{0.3}, "%")),
            (Labels{"0.0 %", "0.1 %", "0.2 %", "0.3 %"}));
  EXPECT_EQ(labels_of(scale_for_values(Numbers{14'000}, "/s")),
            (Labels{"0/s", "5,000/s", "10,000/s", "15,000/s"}));
}

TEST(ChartScale, WholePositionsGetNoFractionalTicks) {
  EXPECT_EQ(labels_of(scale_for_positions(Numbers{3, 5}, "", true)), (Labels{"3", "4", "5"}));
}

TEST(ChartScale, IsLogarithmicOnlyWhereALinearOneWouldCrowdThePoints) {
  EXPECT_TRUE(scale_for_positions(Numbers{1, 10, 100, 1000}, "", true).logarithmic);
  EXPECT_FALSE(scale_for_positions(Numbers{1, 10, 100, 1000}, "", false).logarithmic);
  EXPECT_FALSE(scale_for_positions(Numbers{1, 250, 500, 750, 1000}, "", true).logarithmic);
  EXPECT_FALSE(scale_for_positions(Numbers{0, 10, 100, 1000}, "", true).logarithmic);
  EXPECT_EQ(labels_of(scale_for_values(Numbers{1e5, 1e10}, "ns")),
            (Labels{"100 µs", "1 ms", "10 ms", "100 ms", "1 s", "10 s"}));
  EXPECT_FALSE(scale_for_values(Numbers{0.01, 90}, "%").logarithmic);
}

TEST(ChartScale, CoversEveryValueWithAFewTicks) {
  const Numbers values{-3e18, -7, -0.3, 0, 1e-9, 0.1, 0.3, 1, 99.99, 100, 101, 7e9, 9e17};
  for (const double a : values) {
    for (const double b : values) {
      SCOPED_TRACE(std::to_string(a) + " and " + std::to_string(b));
      for (const Scale& scale :
           {scale_for_values(Numbers{a, b}, "ns"), scale_for_positions(Numbers{a, b}, "", true)}) {
        for (const double value : {a, b}) EXPECT_NEAR(scale.fraction(value), 0.5, 0.500001);
        EXPECT_GE(scale.ticks.size(), 2u);
        EXPECT_LE(scale.ticks.size(), 14u);
      }
    }
  }
}

TEST(ChartScale, AShareBelowTheWholeNeverReadsAsTheWhole) {
  EXPECT_EQ(quantity_text(99.998, "%"), "99.998 %");
  EXPECT_EQ(quantity_text(100, "%"), "100 %");
  EXPECT_EQ(quantity_text(4'312'000, "ns"), "4.31 ms");
}

TEST(ChartText, LongTextsKeepBothEndsAndWholeCharacters) {
  EXPECT_EQ(shortened_to("größenordnung=übergroß", 9 * kSvgColumnWidth), "größ…groß");
  EXPECT_EQ(wrapped_to("some/partial_partitions", 14 * kSvgColumnWidth),
            (Labels{"some/partial_", "partitions"}));
}

TEST(Chart, EscapesEveryTextOfTheUser) {
  const std::string text = "<b a=\"&\">\x01\xff\xef\xbf\xbf";
  const std::string svg = to_svg({.title = text,
                                  .x = {.title = text, .categories = {text}},
                                  .series = {text},
                                  .panels = {{text, text, {{{.y = 1, .tooltip = text}}}}},
                                  .flag_meaning = text,
                                  .bars = {{.to = 0.4, .label = text, .tooltip = text}},
                                  .bands = {{.label = text, .tooltip = text}},
                                  .notes = {text}});
  for (const char* raw : {"<b", "\"&\"", "\x01", "\xff", "\xef\xbf\xbf"}) {
    EXPECT_EQ(svg.find(raw), std::string::npos) << raw;
  }
  EXPECT_NE(svg.find("<title>&lt;b a=&quot;&amp;&quot;&gt;\\x01\\xff\\uffff</title>"),
            std::string::npos);
}

TEST(Chart, APointWithoutDataBreaksTheLine) {
  const std::string svg =
      to_svg(chart_of({{.x = 4, .y = 1}, {.x = 1, .y = 1}, {.x = 3}, {.x = 2, .y = 1}}));
  std::string commands;
  const Labels paths = all_between(svg, "<path d=\"", "\"");
  for (const char c : paths.back()) {
    if (c == 'M' || c == 'L') commands += c;
  }
  EXPECT_EQ(commands, "MLM") << "in the order of x";
  EXPECT_EQ(all_between(svg, "translate(", ")").size(), 3u);
}

TEST(Chart, APanelWithoutDataSaysSo) {
  const std::string svg = to_svg(chart_of({{.x = 1}}));
  EXPECT_NE(svg.find(">no data<"), std::string::npos);
  EXPECT_EQ(svg.find("nan"), std::string::npos);
}

TEST(Chart, NoTwoSeriesLookAlike) {
  Chart chart;
  for (size_t i = 0; i < kMaxChartSeries; ++i) chart.series.push_back(std::to_string(i));
  const std::string svg = to_svg(chart);
  const Labels colours = all_between(svg, "<g fill=\"", "\"");
  const Labels markers = all_between(svg, "d=\"M0 0", "\"");
  ASSERT_EQ(colours.size(), kMaxChartSeries);
  ASSERT_EQ(markers.size(), kMaxChartSeries);
  std::set<std::string> looks;
  for (size_t i = 0; i < kMaxChartSeries; ++i) looks.insert(colours[i] + markers[i]);
  EXPECT_EQ(looks.size(), kMaxChartSeries);
}

}  // namespace
}  // namespace seedbed
