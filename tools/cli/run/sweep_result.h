// SweepResult: what a sweep measured, as a table and as a chart.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/metric.h"
#include "sim/explore/sweep_grid.h"
#include "sim/report/chart/chart.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/run/compare_tables.h"

namespace seedbed {

struct MeasuredPoint {
  uint64_t runs = 0;
  VerdictCounts verdicts{};
  std::vector<std::optional<double>> values;  // for each metric
  // The command that repeats a run with a violation or a liveness failure; empty if there was none.
  std::string reproduce;
};

struct SweepResult {
  SweepGrid grid;
  std::vector<Metric> metrics;
  SeedRange seeds;
  std::string options;  // those that changed the scenarios: " --mutant NAME --set PATH=VALUE"
  // For the first points of the grid: all of them, unless the sweep was interrupted.
  std::vector<MeasuredPoint> measured;
};

// How many lines a plot of the grid has.
size_t series_count(const SweepGrid& grid);

// A row for each measured point, and below them the commands that repeat failed runs.
std::string sweep_table(const SweepResult& result);

// A panel for each metric. Along x is the first axis or, without axes, the scenarios.
Chart sweep_chart(const SweepResult& result);

}  // namespace seedbed
