#include "sim/explore/costs/cost_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <numeric>
#include <set>

namespace seedbed {
namespace {

// A table has hundreds of rows, and none of them should fail by chance.
constexpr double kStandardErrors = 4;
// Added to both sides of a ratio, so that zero has one. A type of message gets this share of all
// messages, so a rare type must rise by much more than the tolerance.
constexpr double kFloorShare = 0.05;
// A part explains the rise of its whole if it has added this share of that.
constexpr double kShareOfCause = 0.2;

double rounded(double value) { return std::strtod(fmt::format("{:.3g}", value).c_str(), nullptr); }

double mean_of(const std::vector<double>& values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

double mean_in(const ScenarioCosts& costs, const CostName& name) {
  const auto row = costs.find(name);
  return row == costs.end() ? 0 : row->second.mean;
}

// A part that a table lacks was zero in each run that had its whole.
std::vector<std::optional<double>> runs_in(const ScenarioCosts& costs, const CostName& name) {
  if (const auto row = costs.find(name); row != costs.end()) return row->second.by_run;
  if (name.part.empty()) return {};
  std::vector<std::optional<double>> zeros = runs_in(costs, {name.cost, ""});
  for (std::optional<double>& value : zeros) {
    if (value) value = 0;
  }
  return zeros;
}

// The logarithm of the ratio that the runs show beyond chance, with its sign; zero if none.
double certain_change(const ScenarioCosts& before, const ScenarioCosts& after,
                      const CostName& name) {
  const CostName whole{name.cost, ""};
  const double floor = kFloorShare * std::max(mean_in(before, whole), mean_in(after, whole));
  const std::vector<std::optional<double>> old_runs = runs_in(before, name);
  const std::vector<std::optional<double>> new_runs = runs_in(after, name);
  std::vector<double> changes;
  for (size_t i = 0; i < std::min(old_runs.size(), new_runs.size()) && floor > 0; ++i) {
    if (old_runs[i] && new_runs[i])
      changes.push_back(std::log((*new_runs[i] + floor) / (*old_runs[i] + floor)));
  }
  // A few runs of many, such as those that had a rare operation, show no spread to go by.
  if (changes.empty() || 2 * changes.size() < std::min(old_runs.size(), new_runs.size())) return 0;
  const double mean = mean_of(changes);
  const auto count = static_cast<double>(changes.size());
  double squares = 0;
  for (const double change : changes) squares += (change - mean) * (change - mean);
  const double error = count > 1 ? std::sqrt(squares / (count - 1) / count) : 0;
  return std::copysign(std::max(std::abs(mean) - kStandardErrors * error, 0.0), mean);
}

std::vector<CostChange> causes_of(const CostChange& whole, const ScenarioCosts& before,
                                  const ScenarioCosts& after) {
  std::vector<CostChange> causes;
  for (const auto& [name, row] : after) {
    const double earlier = mean_in(before, name);
    if (name.cost == whole.name.cost && !name.part.empty() &&
        row.mean - earlier > kShareOfCause * std::abs(whole.after - whole.before))
      causes.push_back({.name = name, .before = earlier, .after = row.mean, .has_risen = true});
  }
  std::ranges::stable_sort(causes, {},
                           [](const CostChange& one) { return one.before - one.after; });
  return causes;
}

}  // namespace

ScenarioCosts tabulate(const std::vector<std::map<CostName, double>>& runs) {
  ScenarioCosts table;
  for (const auto& run : runs) {
    for (const auto& [name, value] : run) table.try_emplace(name);
  }
  for (auto& [name, row] : table) {
    std::vector<double> known;
    for (const auto& run : runs) {
      const bool is_known = run.contains({name.cost, ""});
      if (is_known) known.push_back(run.contains(name) ? run.at(name) : 0);
      if (name.part.empty() || name.cost == kMessagesCost)
        row.by_run.push_back(is_known ? std::optional(rounded(known.back())) : std::nullopt);
    }
    row.mean = rounded(mean_of(known));
  }
  return table;
}

std::vector<CostChange> changes_between(const ScenarioCosts& before, const ScenarioCosts& after,
                                        double tolerance) {
  std::vector<CostChange> changes;
  std::set<CostName> told;  // as the cause of a whole, which sorts before its parts
  for (const auto& [name, row] : after) {
    const double change = certain_change(before, after, name);
    if (std::abs(change) <= std::log1p(tolerance) || told.contains(name)) continue;
    CostChange& found = changes.emplace_back(CostChange{
        .name = name, .before = mean_in(before, name), .after = row.mean, .has_risen = change > 0});
    if (found.has_risen && name.part.empty()) found.causes = causes_of(found, before, after);
    for (const CostChange& cause : found.causes) told.insert(cause.name);
  }
  return changes;
}

}  // namespace seedbed
