// SweepGrid: every combination of some scenarios and the steps of some axes, each validated.
//
//   const SweepGrid grid = make_sweep_grid({raft}, {parse_sweep_axis("servers=3,5")}, {});
//   for (const SweepPoint& point : grid.points) measure(point.scenario, {.count = 20});
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "sim/explore/sweep_axis.h"
#include "sim/run/scenario.h"

namespace seedbed {

struct SweepPoint {
  size_t origin = 0;                     // the position of its scenario among those given
  std::vector<size_t> steps;             // one for each axis
  std::vector<std::string> assignments;  // the settings, then the steps: "servers=5"
  Scenario scenario;                     // with the assignments applied
};

struct SweepGrid {
  std::vector<SweepAxis> axes;
  // The first axis varies fastest, then the last one, the one before it and so on, and the
  // scenario slowest. The points of one series of a plot are thus adjacent.
  std::vector<SweepPoint> points;
  // What may keep the sweep from showing what the user means: a sentence each, none twice. The
  // doubts about a scenario as it was given are not repeated.
  std::vector<std::string> warnings;
};

// Gives a point, which has the scenario as it was given, its assignments. Throws ConfigError.
using ApplyAssignments = std::function<void(SweepPoint& point)>;
void set_fields_of_point(SweepPoint& point);

// `settings` are assignments for all points. They are validated together with each point's own, so
// they need not be valid alone. Without axes, each scenario is one point. Throws ConfigError if a
// point is invalid, a field is given twice, or there are more than kMaxSweepPoints.
SweepGrid make_sweep_grid(const std::vector<Scenario>& scenarios, std::vector<SweepAxis> axes,
                          const std::vector<std::string>& settings,
                          const ApplyAssignments& apply = set_fields_of_point);

}  // namespace seedbed
