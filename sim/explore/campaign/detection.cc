#include "sim/explore/campaign/detection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/explore/campaign/campaign.h"
#include "sim/run/simulation.h"
#include "sim/world/sabotage.h"

namespace seedbed {
namespace {

// `taken` has a figure for each range with a detection.
DetectionSummary summary_of(std::vector<uint64_t> taken, size_t ranges) {
  std::sort(taken.begin(), taken.end());
  DetectionSummary summary{.ranges = ranges, .caught = taken.size()};
  if (taken.empty()) return summary;
  summary.min = taken.front();
  summary.max = taken.back();
  const size_t upper = ranges / 2;
  const size_t lower = (ranges - 1) / 2;
  if (upper < taken.size()) summary.median = (taken[lower] + taken[upper] + 1) / 2;
  return summary;
}

}  // namespace

DetectionResult measure_detection(const DetectionOptions& options) {
  CHECK(!options.checks.empty());
  DetectionResult result;
  for (uint64_t i = 0; i < options.ranges; ++i) {
    const uint64_t first = options.first_seed + i * options.seeds_per_range;
    const CampaignResult campaign = run_campaign({.scenarios = {options.scenario},
                                                  .first_seed = first,
                                                  .seeds = options.seeds_per_range,
                                                  .workers = options.workers,
                                                  .run_timeout = options.run_timeout,
                                                  .run_memory = options.run_memory,
                                                  .twice_permille = 0,
                                                  .until_broken = options.checks,
                                                  .interrupted = options.interrupted,
                                                  .explorer = options.explorer,
                                                  .core_time = options.core_time_per_range});
    result.interrupted = campaign.interrupted;
    result.failure = campaign.failure;
    if (result.failure.empty() && !campaign.lost.empty()) {
      result.failure =
          fmt::format("nothing is known of seed {}, which was run", campaign.lost.front().first);
    }
    if (result.interrupted || !result.failure.empty()) break;
    result.ranges.push_back({.first_seed = first,
                             .runs = campaign.runs,
                             .seed = campaign.first_broken,
                             .core_time = campaign.core_time_spent});
    if (options.progress) options.progress(i + 1);
  }
  return result;
}

std::optional<uint64_t> seeds_to_detection(const Detection& range) {
  if (!range.seed) return std::nullopt;
  return *range.seed - range.first_seed + 1;
}

DetectionSummary summarise(const std::vector<Detection>& ranges) {
  std::vector<uint64_t> taken;
  for (const Detection& range : ranges) {
    if (const auto seeds = seeds_to_detection(range)) taken.push_back(*seeds);
  }
  return summary_of(std::move(taken), ranges.size());
}

DetectionSummary summarise_core_time(const std::vector<Detection>& ranges) {
  std::vector<uint64_t> taken;
  for (const Detection& range : ranges) {
    if (range.seed) taken.push_back(static_cast<uint64_t>(range.core_time.count()));
  }
  return summary_of(std::move(taken), ranges.size());
}

std::vector<std::string> checks_that_name(const Scenario& scenario) {
  if (find_sabotage(scenario.mutant) != nullptr) return checks_asked(scenario);  // any may
  std::vector<std::string> checks;
  for (const MutantSpec& mutant : scenario.protocol->mutants) {
    if (mutant.name != scenario.mutant) continue;
    for (const std::string& check : split_words(mutant.caught_by, ",")) {
      if (!without_blanks(check).empty()) checks.emplace_back(without_blanks(check));
    }
  }
  return checks;
}

std::vector<std::string> checks_asked(const Scenario& scenario) {
  // A check that a drawn configuration has in 1 % of its runs is missed once in 20,000 scenarios.
  constexpr uint64_t kSampledSeeds = 1000;
  std::vector<std::string> checks;
  const uint64_t seeds = scenario.data.draw().empty() ? 1 : kSampledSeeds;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    const Scenario resolved = resolve(scenario, seed);
    const Setup setup = make_setup(resolved);
    for (const auto& checker : make_checkers(resolved, setup)) {
      if (std::count(checks.begin(), checks.end(), checker->name()) > 0) continue;
      checks.push_back(checker->name());
    }
  }
  return checks;
}

}  // namespace seedbed
