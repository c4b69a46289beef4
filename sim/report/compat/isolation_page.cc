#include "sim/report/compat/isolation_page.h"

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "sim/core/join.h"
#include "sim/report/html.h"

namespace seedbed {
namespace {

constexpr size_t kMostDrawn = 16;
constexpr double kPictureWidth = 640;
constexpr double kPictureHeight = 320;
constexpr double kFlatHeight = 120;  // for two transactions side by side

struct Point {
  double x = 0;
  double y = 0;
};

double height_of(size_t transactions) { return transactions == 2 ? kFlatHeight : kPictureHeight; }

Point place_of(size_t number, size_t of) {
  const double angle = 2 * M_PI * static_cast<double>(number) / static_cast<double>(of) - M_PI / 2;
  const double turned = of == 2 ? angle - M_PI / 2 : angle;  // two boxes go side by side
  return {.x = kPictureWidth / 2 + std::cos(turned) * (kPictureWidth / 2 - 70),
          .y = height_of(of) / 2 + std::sin(turned) * (height_of(of) / 2 - 40)};
}

// An arrow that bends outwards, so that two between the same transactions are apart.
std::string arrow(Point from, Point to, std::string_view kind) {
  const double dx = to.x - from.x;
  const double dy = to.y - from.y;
  const double length = std::max(std::hypot(dx, dy), 1.0);
  const Point middle = {.x = (from.x + to.x) / 2 + dy / length * 46,
                        .y = (from.y + to.y) / 2 - dx / length * 46};
  const auto towards = [&](Point end) {  // stops before the box
    const double x = middle.x - end.x;
    const double y = middle.y - end.y;
    const double scale = 44 / std::max(std::hypot(x, y * 1.8), 1.0);
    return Point{.x = end.x + x * scale, .y = end.y + y * scale};
  };
  const Point begin = towards(from);
  const Point end = towards(to);
  return fmt::format(
      "<path class=\"edge {0}\" marker-end=\"url(#tip)\" d=\"M{1:.0f} {2:.0f} Q{3:.0f} {4:.0f} "
      "{5:.0f} {6:.0f}\"/><text x=\"{7:.0f}\" y=\"{8:.0f}\">{0}</text>\n",
      kind, begin.x, begin.y, middle.x, middle.y, end.x, end.y,
      (middle.x + (begin.x + end.x) / 2) / 2, (middle.y + (begin.y + end.y) / 2) / 2);
}

std::string picture(const History& history, const ShownAnomaly& anomaly) {
  const size_t count = anomaly.shown.size();
  std::string svg = fmt::format(
      "<svg viewBox=\"0 0 {} {}\" style=\"max-width: 40rem\" role=\"img\" aria-label=\"{}\">\n"
      "<defs><marker id=\"tip\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"7\" "
      "markerHeight=\"7\" orient=\"auto-start-reverse\"><path d=\"M0 0 L8 4 L0 8 z\" "
      "fill=\"context-stroke\"/></marker></defs>\n",
      kPictureWidth, height_of(count), escaped_html(anomaly.sentence));
  for (size_t i = 0; i < count; ++i) {
    svg += arrow(place_of(i, count), place_of((i + 1) % count, count), anomaly.shown[i].edge);
  }
  for (size_t i = 0; i < count; ++i) {
    const Entry& entry = history.entries()[anomaly.shown[i].entry];
    const Point at = place_of(i, count);
    svg += fmt::format(
        "<g><title>{}</title><rect class=\"node\" x=\"{:.0f}\" y=\"{:.0f}\" width=\"72\" "
        "height=\"30\" rx=\"6\"/><text x=\"{:.0f}\" y=\"{:.0f}\" text-anchor=\"middle\">T{} "
        "c{}</text></g>\n",
        escaped_html(to_string(history, entry)), at.x - 36, at.y - 15, at.x, at.y + 4, i + 1,
        number(entry.client));
  }
  return svg + "</svg>\n";
}

std::string section(const History& history, const ShownAnomaly& anomaly) {
  std::string text =
      fmt::format("<h2>{} ({})</h2>\n<p>{} forbids it.{}</p>\n", escaped_html(anomaly.name),
                  escaped_html(anomaly.gloss), to_string(anomaly.refutes),
                  anomaly.count > 1 ? fmt::format(" One of {}.", anomaly.count) : "");
  const bool circle = !anomaly.shown.empty() && !anomaly.shown.front().edge.empty();
  if (circle && anomaly.shown.size() <= kMostDrawn) text += picture(history, anomaly);
  if (!circle) text += fmt::format("<p>{}</p>\n", escaped_html(anomaly.sentence));
  text += "<table><tr><th></th><th>transaction</th><th>why before the next</th></tr>\n";
  for (size_t i = 0; i < anomaly.shown.size(); ++i) {
    const Entry& entry = history.entries()[anomaly.shown[i].entry];
    text +=
        fmt::format("<tr><td>T{}</td><td><code>{}</code></td><td>{}</td></tr>\n", i + 1,
                    escaped_html(to_string(history, entry)), escaped_html(anomaly.shown[i].tie));
  }
  for (size_t i = 0; i < anomaly.also.size(); ++i) {
    const Entry& entry = history.entries()[anomaly.also[i]];
    text += fmt::format("<tr><td>T{}</td><td><code>{}</code></td><td></td></tr>\n",
                        anomaly.shown.size() + i + 1, escaped_html(to_string(history, entry)));
  }
  text += "</table>\n";
  for (const std::string& step : anomaly.proof) {
    text += fmt::format("<p>{}.</p>\n", escaped_html(step));
  }
  if (anomaly.legal.empty()) return text;
  return text + fmt::format("<p>Legal: {}.</p>\n", escaped_html(join_with(anomaly.legal, ", or ")));
}

std::string names_of(const std::vector<IsolationLevel>& levels) {
  return levels.empty() ? "none" : to_string(levels);
}

}  // namespace

std::string to_html(const History& history, const IsolationVerdict& verdict,
                    std::string_view title) {
  std::string sections;
  for (const ShownAnomaly& anomaly : verdict.anomalies) sections += section(history, anomaly);
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<title>{0}</title>\n<style>{1}</style></head><body>\n<h1>{0}: isolation</h1>\n"
      "<p>Strongest levels that are kept: {2}. Weakest that are broken: {3}.</p>\n"
      "<p class=\"faint\">An arrow leads from a transaction to one that came after it. ww: that "
      "wrote after it. wr: that found what it wrote. rw: it did not find what that wrote. so: its "
      "client asked for that later. rt: it had returned before that began.</p>\n"
      "{4}</body></html>\n",
      escaped_html(title), kPageStyle, names_of(verdict.kept()), names_of(verdict.broken()),
      sections);
}

}  // namespace seedbed
