#include "sim/explore/sweep_grid.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"

namespace seedbed {
namespace {

void require_distinct_fields(const std::vector<SweepAxis>& axes,
                             const std::vector<std::string>& settings) {
  std::set<std::string> swept;
  for (const SweepAxis& axis : axes) {
    for (const std::string& path : axis.paths) {
      if (swept.insert(path).second) continue;
      throw ConfigError(fmt::format("--sweep: {} is swept twice; list its values once", path));
    }
  }
  for (const std::string& setting : settings) {
    if (!swept.contains(setting.substr(0, setting.find('=')))) continue;
    throw ConfigError(fmt::format("--set {}: --sweep varies that field; remove one", setting));
  }
}

size_t points_per_scenario(size_t scenarios, const std::vector<SweepAxis>& axes) {
  size_t points = 1;
  std::string factors = fmt::format("{} scenario{}", scenarios, scenarios == 1 ? "" : "s");
  for (const SweepAxis& axis : axes) {
    points = std::min(points * axis.steps.size(), kMaxSweepPoints + 1);
    factors += fmt::format(" x {} values", axis.steps.size());
  }
  if (points * scenarios > kMaxSweepPoints) {
    throw ConfigError(fmt::format("a sweep has at most {} points, and this one has {}",
                                  kMaxSweepPoints, factors));
  }
  return points;
}

// The step of each axis at the point `index` of a scenario.
std::vector<size_t> steps_at(size_t index, const std::vector<SweepAxis>& axes) {
  std::vector<size_t> steps(axes.size());
  for (size_t turn = 0; turn < axes.size(); ++turn) {
    const size_t axis = turn == 0 ? 0 : axes.size() - turn;
    steps[axis] = index % axes[axis].steps.size();
    index /= axes[axis].steps.size();
  }
  return steps;
}

void apply_assignments(SweepPoint& point, const ApplyAssignments& apply) {
  try {
    apply(point);
  } catch (const ConfigError& error) {
    // The message blames --set; name the point instead.
    std::string_view why = error.what();
    const size_t colon = why.find(": ");
    if (why.starts_with("--set") && colon != std::string_view::npos) why.remove_prefix(colon + 2);
    throw ConfigError(
        fmt::format("{} with {}: {}", point.scenario.name, join_with(point.assignments, " "), why));
  }
}

// True if a variant of the draws sets the field at `path`.
bool is_set_by_variant(const google::protobuf::RepeatedPtrField<run::Draw>& draws,
                       const std::string& path) {
  for (const run::Draw& draw : draws) {
    for (const run::Variant& variant : draw.variant()) {
      for (const std::string& assignment : variant.set()) {
        if (assignment.starts_with(path + "=")) return true;
      }
      if (is_set_by_variant(variant.draw(), path)) return true;
    }
  }
  return false;
}

std::vector<std::string> warnings_about(const SweepPoint& point, const Scenario& original,
                                        const std::vector<SweepAxis>& axes) {
  std::vector<std::string> warnings;
  for (const Doubt& doubt : doubts_about(point.scenario)) warnings.push_back(doubt.what);
  for (const Doubt& doubt : doubts_about(original)) std::erase(warnings, doubt.what);
  const run::Network& network = point.scenario.data.network();
  for (const SweepAxis& axis : axes) {
    for (const std::string& path : axis.paths) {
      if (is_set_by_variant(original.data.draw(), path)) {
        warnings.push_back(fmt::format(
            "variants of a draw set {}. Each point keeps only the variants that agree with its "
            "value, so their other fields change along with it",
            path));
      }
      if (path == "network.latency_mean_us" &&
          network.latency_mean_us() < network.latency_min_us()) {
        warnings.push_back(fmt::format(
            "a mean latency below network.latency_min_us = {} has no effect; sweep both, as in "
            "network.latency_min_us,network.latency_mean_us=100/500,1000/5000",
            network.latency_min_us()));
      }
    }
  }
  return warnings;
}

}  // namespace

void set_fields_of_point(SweepPoint& point) { set_fields(point.scenario, point.assignments); }

SweepGrid make_sweep_grid(const std::vector<Scenario>& scenarios, std::vector<SweepAxis> axes,
                          const std::vector<std::string>& settings, const ApplyAssignments& apply) {
  require_distinct_fields(axes, settings);
  const size_t count = points_per_scenario(scenarios.size(), axes);
  SweepGrid grid{.axes = std::move(axes)};
  std::set<std::string> warned;
  for (size_t origin = 0; origin < scenarios.size(); ++origin) {
    for (size_t index = 0; index < count; ++index) {
      SweepPoint point{.origin = origin,
                       .steps = steps_at(index, grid.axes),
                       .assignments = settings,
                       .scenario = scenarios[origin]};
      for (size_t i = 0; i < grid.axes.size(); ++i) {
        const SweepAxis& axis = grid.axes[i];
        for (size_t field = 0; field < axis.paths.size(); ++field) {
          point.assignments.push_back(axis.paths[field] + "=" + axis.steps[point.steps[i]][field]);
        }
      }
      apply_assignments(point, apply);
      for (const std::string& why : warnings_about(point, scenarios[origin], grid.axes)) {
        std::string warning = fmt::format("{}: {}", point.scenario.name, why);
        if (warned.insert(warning).second) grid.warnings.push_back(std::move(warning));
      }
      grid.points.push_back(std::move(point));
    }
  }
  return grid;
}

}  // namespace seedbed
