#include "sim/report/migration_chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/report/chart/scale.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

constexpr size_t kMaxSingleOperations = 1000;  // more are summarised by intervals of time
constexpr int kMaxTimeIntervals = 250;
constexpr size_t kMaxMigrationLanes = 8;
constexpr size_t kMaxMarkedMigrations = 100;
constexpr size_t kMaxMarkedPhases = 1000;

double as_coordinate(Duration duration) { return static_cast<double>(duration.count()); }
double as_coordinate(Time time) { return as_coordinate(time - kStart); }
std::string length_text(Duration duration) { return quantity_text(as_coordinate(duration), "ns"); }

ChartPoint point_of(const TimedOperation& operation) {
  return {.x = as_coordinate(operation.time.begin),
          .y = as_coordinate(operation.time.length()),
          .tooltip = fmt::format("{} at {}", length_text(operation.time.length()),
                                 seconds_text(operation.time.begin))};
}

// Two series: the operations that ended ok, and the others.
std::vector<std::vector<ChartPoint>> single_points(const MigrationProfile& profile, bool writes) {
  std::vector<std::vector<ChartPoint>> series(2);
  for (const TimedOperation& operation : profile.operations) {
    if (operation.writes == writes) series[operation.ok ? 0 : 1].push_back(point_of(operation));
  }
  return series;
}

// Three series with one operation from each interval: the median and the slowest of those that
// ended ok, and between them the slowest of the others.
std::vector<std::vector<ChartPoint>> summary_points(const MigrationProfile& profile, bool writes,
                                                    Duration interval) {
  std::map<std::pair<int64_t, bool>, std::vector<TimedOperation>> groups;
  for (const TimedOperation& operation : profile.operations) {
    if (operation.writes != writes) continue;
    groups[{(operation.time.begin - kStart) / interval, operation.ok}].push_back(operation);
  }
  std::vector<std::vector<ChartPoint>> series(3);
  for (auto& [key, group] : groups) {
    std::stable_sort(group.begin(), group.end(), [](const auto& a, const auto& b) {
      return a.time.length() < b.time.length();
    });
    const bool ok = key.second;
    if (ok) series[0].push_back(point_of(group[(group.size() - 1) / 2]));
    series[ok ? 2 : 1].push_back(point_of(group.back()));
  }
  return series;
}

// Draws a ring around the slowest operation during a migration: among hundreds of small markers,
// the few of a spike are easy to miss.
void flag_slowest(ChartPanel& panel, const MigrationProfile& profile, bool writes) {
  const TimedOperation* slowest = nullptr;
  for (const TimedOperation& operation : profile.operations) {
    if (operation.writes != writes || operation.period != MigrationPeriod::kDuring) continue;
    if (slowest == nullptr || operation.time.length() > slowest->time.length())
      slowest = &operation;
  }
  if (slowest == nullptr) return;
  const size_t slowest_ok = panel.points.size() == 2 ? 0 : 2;
  ChartPoint& point = panel.points[slowest->ok ? slowest_ok : 1].emplace_back(point_of(*slowest));
  point.flagged = true;
  panel.title += fmt::format(": up to {} during migration", length_text(slowest->time.length()));
}

void mark_migration(Chart& chart, const OneMigration& migration, size_t lane) {
  const std::string name = cut(plain(migration.name), 80);
  const std::string summary = fmt::format("{}: {}, {}", name, to_string(migration.outcome),
                                          length_text(migration.time.length()));
  const auto add_band = [&](const TimeRange& time, ChartBand band) {
    band.from = as_coordinate(time.begin);
    band.to = as_coordinate(time.end);
    chart.bands.push_back(std::move(band));
  };
  add_band(migration.time, {.label = "migration", .tooltip = summary});
  if (const auto& pause = migration.write_pause) {
    add_band(*pause, {.strong = true,
                      .label = "write pause",
                      .tooltip = fmt::format("{}: writes paused for {}", name,
                                             length_text(pause->length()))});
  }
  for (const PhaseProfile& phase : migration.phases) {
    const std::string label = cut(plain(phase.name), 40);
    chart.bars.push_back(
        {.lane = lane,
         .from = as_coordinate(phase.time.begin),
         .to = as_coordinate(phase.time.end),
         .label = label,
         .tooltip = fmt::format("{}: {}, {}, {}", name, label, length_text(phase.time.length()),
                                count_text(phase.bytes_moved, "byte"))});
  }
}

// Migrations that overlap get different lanes.
void mark_migrations(Chart& chart, const std::vector<OneMigration>& migrations) {
  std::vector<Time> busy_until(kMaxMigrationLanes, kStart);
  size_t marked = 0;
  for (const OneMigration& migration : migrations) {
    const auto lane = std::find_if(busy_until.begin(), busy_until.end(),
                                   [&](Time until) { return until <= migration.time.begin; });
    if (lane == busy_until.end() || marked == kMaxMarkedMigrations ||
        chart.bars.size() + migration.phases.size() > kMaxMarkedPhases) {
      continue;
    }
    *lane = migration.time.end;
    mark_migration(chart, migration, static_cast<size_t>(lane - busy_until.begin()));
    ++marked;
  }
  if (marked < migrations.size()) {
    chart.notes.push_back(fmt::format("Only {} of {} are marked; the tables have all.", marked,
                                      count_text(migrations.size(), "migration")));
  }
}

void add_migration_notes(Chart& chart, const std::vector<OneMigration>& migrations) {
  constexpr size_t kMaxNotes = 4;
  if (migrations.size() > kMaxNotes) return;
  for (const OneMigration& migration : migrations) {
    const auto& pause = migration.write_pause;
    chart.notes.push_back(fmt::format(
        "{}: {} after {}; {}; {} and {} moved.", cut(plain(migration.name), 40),
        to_string(migration.outcome), length_text(migration.time.length()),
        pause ? "writes paused for " + length_text(pause->length()) : "no write pause",
        count_text(migration.bytes_moved, "byte"), count_text(migration.rows_moved, "row")));
  }
}

}  // namespace

Chart migration_chart(const MigrationProfile& profile, const std::string& run) {
  Time end = profile.operations.empty() ? kStart : profile.operations.back().time.begin;
  for (const OneMigration& migration : profile.migrations) {
    end = std::max({end, migration.time.end, migration.write_pause.value_or(migration.time).end});
  }
  Chart chart{.title = "Latency during migration: " + run,
              .x = {.title = "virtual time at which the operation began",
                    .unit = "ns",
                    .includes = {0, as_coordinate(end)}},
              .series = {"ended ok", "failed or unknown"},
              .scatter = true,
              .flag_meaning = "slowest during migration"};
  // The distance between two ticks is a round length.
  const Scale grid = linear_scale({.high = as_coordinate(end)}, "ns", kMaxTimeIntervals, 1);
  const Duration interval(static_cast<int64_t>(grid.ticks[1].value));
  const bool summarise = profile.operations.size() > kMaxSingleOperations;
  if (summarise) {
    chart.series = {"median", "slowest that failed or is unknown", "slowest that ended ok"};
    chart.notes.push_back(fmt::format("{}. Each series has one point for every {}.",
                                      count_text(profile.operations.size(), "operation"),
                                      length_text(interval)));
  }
  for (const bool writes : {true, false}) {
    chart.panels.push_back({.title = writes ? "Latency of writes" : "Latency of reads",
                            .unit = "ns",
                            .points = summarise ? summary_points(profile, writes, interval)
                                                : single_points(profile, writes)});
    flag_slowest(chart.panels.back(), profile, writes);
  }
  add_migration_notes(chart, profile.migrations);
  mark_migrations(chart, profile.migrations);
  return chart;
}

}  // namespace seedbed
