#include "tools/cli/hunt/yield.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/campaign/discovery.h"
#include "sim/explore/expectation.h"
#include "sim/explore/explorers/explorer.h"

namespace seedbed {
namespace {

// In fewer runs nearly every feature is rare, and the rule of three is too coarse.
constexpr uint64_t kMinRunsForEstimate = 30;

struct StrategyYield {
  std::string_view name;
  uint64_t runs = 0;
  uint64_t core_ns = 0;
  uint64_t findings = 0;
};

// With those that the store has of seeds outside the hunt's range.
uint64_t all_findings(const Hunt& hunt) {
  uint64_t findings = hunt.result.unexpected;
  for (const Kept& kept : hunt.options.kept) {
    for (const CampaignFinding& finding : kept.findings) {
      findings += finding.seed - hunt.options.first_seed < hunt.options.seeds ? 0 : 1;
    }
  }
  return findings;
}

// Of all kept runs, like faults and probes; in the order of the enum.
std::vector<StrategyYield> yields_of(const Hunt& hunt) {
  const ScenarioTotals totals = hunt.result.totals();
  if (!is_guided(hunt)) {
    return {{.name = to_string(Strategy::kUniform),
             .runs = totals.runs(),
             .core_ns = static_cast<uint64_t>(totals.core_time.count()),
             .findings = all_findings(hunt)}};
  }
  std::vector<StrategyYield> yields;
  for (size_t i = 0; i < kStrategies; ++i) {
    const std::string_view name = to_string(static_cast<Strategy>(i));
    if (count_of(totals.strategy_runs, name) == 0) continue;
    yields.push_back({.name = name,
                      .runs = count_of(totals.strategy_runs, name),
                      .core_ns = count_of(totals.strategy_core_ns, name),
                      .findings = count_of(totals.strategy_findings, name)});
  }
  return yields;
}

// The features of different scenarios count as different ones.
FeatureSpectrum spectrum_of(const Hunt& hunt) {
  FeatureSpectrum all;
  for (const ScenarioTotals& totals : hunt.result.scenarios) {
    const FeatureSpectrum one = totals.features.spectrum();
    all.runs += one.runs;
    all.features += one.features;
    all.singletons += one.singletons;
    all.doubletons += one.doubletons;
  }
  return all;
}

// Nothing if a uniform seed had a finding, or too few were run.
std::optional<double> bound_on_failures(const Hunt& hunt) {
  const std::vector<StrategyYield> yields = yields_of(hunt);
  if (yields.empty() || yields.front().name != to_string(Strategy::kUniform)) return std::nullopt;
  const StrategyYield& uniform = yields.front();
  if (uniform.findings > 0 || uniform.runs < kMinRunsForEstimate) return std::nullopt;
  return failure_rate_bound(uniform.runs);
}

std::string rounded_text(double number) {
  return count_text(static_cast<uint64_t>(std::llround(number)));
}

std::string discovery_text(const FeatureSpectrum& spectrum) {
  if (spectrum.singletons == 0) {
    return fmt::format("is unlikely to show anything new: each of {} was seen twice or more",
                       count_text(spectrum.features, "feature"));
  }
  const Discovery estimate = estimate_discovery(spectrum);
  const double runs_per_discovery = 1 / estimate.chance_per_run;
  return fmt::format(
      "{} would show something new; twice the time would add about {} to the {}",
      runs_per_discovery < 1.5 ? "most runs"
                               : fmt::format("1 run in {}", rounded_text(runs_per_discovery)),
      rounded_text(estimate.in_as_many_again), count_text(spectrum.features, "feature"));
}

}  // namespace

void add_strategies(Page& page, const Hunt& hunt) {
  if (!is_guided(hunt)) return;
  const char* label = "strategies";
  for (const StrategyYield& yield : yields_of(hunt)) {
    page.item(label,
              fmt::format("{}: {}, {:.1f} core-seconds, {}", yield.name,
                          count_text(yield.runs, "run"), static_cast<double>(yield.core_ns) / 1e9,
                          count_text(yield.findings, "finding")));
    label = "";
  }
}

Json strategies_json(const Hunt& hunt) {
  Json rows = Json::array();
  for (const StrategyYield& yield : yields_of(hunt)) {
    rows.push_back({{"name", yield.name},
                    {"runs", yield.runs},
                    {"core_ns", yield.core_ns},
                    {"findings", yield.findings}});
  }
  return rows;
}

void add_estimate(Page& page, const Hunt& hunt) {
  const FeatureSpectrum spectrum = spectrum_of(hunt);
  if (spectrum.runs < kMinRunsForEstimate || spectrum.features == 0) return;
  page.item("more time", discovery_text(spectrum));
  if (const std::optional<double> bound = bound_on_failures(hunt)) {
    page.item("", fmt::format("fewer than 1 uniform seed in {} fails, with 95 % confidence",
                              rounded_text(std::floor(1 / *bound + 1e-6))));
  }
}

Json estimate_json(const Hunt& hunt) {
  const FeatureSpectrum spectrum = spectrum_of(hunt);
  if (spectrum.runs < kMinRunsForEstimate || spectrum.features == 0) return nullptr;
  const Discovery estimate = estimate_discovery(spectrum);
  const std::optional<double> bound = bound_on_failures(hunt);
  return {{"runs", spectrum.runs},
          {"features", spectrum.features},
          {"seen_once", spectrum.singletons},
          {"seen_twice", spectrum.doubletons},
          {"new_per_run", estimate.chance_per_run},
          {"unseen", estimate.unseen},
          {"new_in_twice_the_time", estimate.in_as_many_again},
          {"failure_rate_below", bound ? Json(*bound) : Json(nullptr)}};
}

}  // namespace seedbed
