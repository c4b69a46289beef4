#include "tools/cli/run/sweep_result.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/join.h"
#include "sim/report/chart/scale.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

size_t points_per_series(const SweepGrid& grid) {
  return grid.axes.empty() ? grid.points.size() : grid.axes.front().steps.size();
}

std::vector<std::string> swept_scenario_names(const SweepGrid& grid) {
  std::vector<std::string> names;
  for (const SweepPoint& point : grid.points) {
    if (point.origin == names.size()) names.push_back(point.scenario.name);
  }
  return names;
}

// "dynamo/stale, r=1, w=3": the scenario if there are several, and the axes from `first_axis` on.
std::string point_name(const SweepGrid& grid, const SweepPoint& point, size_t first_axis) {
  constexpr std::string_view kImplied = "options.";
  std::vector<std::string> parts;
  if (grid.points.back().origin > 0 || grid.axes.empty()) parts.push_back(point.scenario.name);
  for (size_t i = first_axis; i < grid.axes.size(); ++i) {
    const SweepAxis& axis = grid.axes[i];
    for (size_t field = 0; field < axis.paths.size(); ++field) {
      const std::string& path = axis.paths[field];
      parts.push_back(fmt::format("{}={}",
                                  path.substr(path.starts_with(kImplied) ? kImplied.size() : 0),
                                  axis.steps[point.steps[i]][field]));
    }
  }
  return join_with(parts, ", ");
}

// Its `includes` has the position of each step.
ChartXAxis sweep_x_axis(const SweepGrid& grid) {
  ChartXAxis x{.title = grid.axes.empty() ? "scenario" : grid.axes.front().name()};
  if (grid.axes.empty()) {
    x.categories = swept_scenario_names(grid);
  } else if (const auto numbers = grid.axes.front().numbers()) {
    const std::vector<std::string>& paths = grid.axes.front().paths;
    const FieldUnit unit = unit_of_field(paths.front());
    if (paths.size() > 1) {
      x.title = fmt::format("{}, moving with {}", paths.front(),
                            join_with(std::span(paths).subspan(1), ", "));
    }
    x.unit = unit.symbol;
    x.may_be_logarithmic = true;
    for (const double value : *numbers) x.includes.push_back(value * unit.factor);
  } else {
    const SweepAxis& axis = grid.axes.front();
    for (size_t step = 0; step < axis.steps.size(); ++step)
      x.categories.push_back(axis.label(step));
  }
  for (size_t i = 0; i < x.categories.size(); ++i) x.includes.push_back(static_cast<double>(i));
  return x;
}

std::vector<std::string> sweep_notes(const SweepResult& result) {
  VerdictCounts verdicts{};
  size_t complete = 0;
  for (const MeasuredPoint& point : result.measured) {
    for (size_t i = 0; i < verdicts.size(); ++i) verdicts[i] += point.verdicts[i];
    if (point.runs == result.seeds.count) ++complete;
  }
  std::vector<std::string> notes{
      fmt::format("Seeds {} to {} at each point. Times are virtual. Verdicts of all runs: {}.",
                  result.seeds.first, result.seeds.first + (result.seeds.count - 1),
                  seedbed::verdicts_text(verdicts))};
  if (!result.options.empty()) notes.push_back("With" + result.options);
  if (complete < result.grid.points.size()) {
    notes.push_back(fmt::format("Interrupted: {} of {} points have all their seeds.", complete,
                                result.grid.points.size()));
  }
  return notes;
}

}  // namespace

size_t series_count(const SweepGrid& grid) { return grid.points.size() / points_per_series(grid); }

std::string sweep_table(const SweepResult& result) {
  constexpr size_t kMaxCommands = 5;
  const SweepGrid& grid = result.grid;
  std::vector<std::string> head{"scenario"};
  for (const SweepAxis& axis : grid.axes) head.push_back(plain(axis.name()));
  for (const Metric& metric : result.metrics) head.push_back(plain(metric.text));
  head.emplace_back("verdicts");
  MarkdownTable table(std::move(head));
  std::string commands;
  size_t failing = 0;
  for (size_t i = 0; i < result.measured.size(); ++i) {
    const SweepPoint& point = grid.points[i];
    const MeasuredPoint& measured = result.measured[i];
    std::vector<std::string> row{plain(point.scenario.name)};
    for (size_t axis = 0; axis < grid.axes.size(); ++axis) {
      row.push_back(plain(grid.axes[axis].label(point.steps[axis])));
    }
    for (size_t metric = 0; metric < result.metrics.size(); ++metric) {
      const std::optional<double>& value = measured.values[metric];
      row.push_back(value ? quantity_text(*value, result.metrics[metric].unit) : "-");
    }
    row.push_back(verdicts_text(measured.verdicts));
    table.add(std::move(row));
    if (!measured.reproduce.empty() && ++failing <= kMaxCommands) {
      commands += fmt::format("  {}\n", plain(measured.reproduce));
    }
  }
  if (failing == 0) return table.text();
  return fmt::format(
      "{}\nRuns at {} ended in a violation or a liveness failure. To repeat one:\n{}{}",
      table.text(), count_text(failing, "point"), commands,
      failing > kMaxCommands ? "  --json has a command for each point\n" : "");
}

Chart sweep_chart(const SweepResult& result) {
  const SweepGrid& grid = result.grid;
  const std::vector<std::string> names = swept_scenario_names(grid);
  const size_t length = points_per_series(grid);
  Chart chart{.title = names.size() == 1 ? names.front() : count_text(names.size(), "scenario"),
              .x = sweep_x_axis(grid),
              .notes = sweep_notes(result)};
  if (!grid.axes.empty()) chart.title += " by " + grid.axes.front().paths.front();
  for (size_t first = 0; first < grid.points.size(); first += length) {
    chart.series.push_back(grid.axes.empty() ? "" : point_name(grid, grid.points[first], 1));
  }
  for (size_t m = 0; m < result.metrics.size(); ++m) {
    const Metric& metric = result.metrics[m];
    ChartPanel panel{.title = metric.title, .unit = metric.unit};
    panel.points.resize(chart.series.size());
    for (size_t i = 0; i < grid.points.size(); ++i) {
      ChartPoint& point = panel.points[i / length].emplace_back();
      point.x = chart.x.includes[i % length];
      if (i >= result.measured.size()) continue;
      const MeasuredPoint& measured = result.measured[i];
      point.y = measured.values[m];
      point.flagged = !measured.reproduce.empty();
      if (point.flagged)
        chart.flag_meaning = "some runs ended in a violation or a liveness failure";
      if (!point.y) continue;
      point.tooltip =
          fmt::format("{} at {} ({})", quantity_text(*point.y, metric.unit),
                      point_name(grid, grid.points[i], 0), verdicts_text(measured.verdicts));
    }
    chart.panels.push_back(std::move(panel));
  }
  return chart;
}

}  // namespace seedbed
