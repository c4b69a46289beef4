#include "sim/explore/campaign/kept.h"

#include <algorithm>

#include "sim/explore/expectation.h"

namespace seedbed {
namespace {

// Makes each sum of `totals` `combine(its own, that of part)`.
template <class Combine>
void combine_sums(ScenarioTotals& totals, const ScenarioTotals& part, Combine combine) {
  totals.run_twice = combine(totals.run_twice, part.run_twice);
  totals.events = combine(totals.events, part.events);
  totals.core_time = combine(totals.core_time, part.core_time);
  for (const auto& [kind, tally] : kTallyKinds) {
    for (const auto& [name, count] : part.*tally) {
      const uint64_t before = count_of(totals.*tally, name);
      add_to(totals.*tally, name, combine(before, count) - before);
    }
  }
}

// Leaves in `seeds` those that are not in `taken`, and adds them to `taken`.
void claim(SeedSet& seeds, SeedSet& taken) {
  seeds = seeds.without(taken);
  taken.add(seeds);
}

}  // namespace

void sum_parts(Kept& kept) {
  std::vector<std::pair<uint64_t, SummedRuns>> by_size;
  for (SummedRuns& part : kept.parts) {
    const uint64_t size = part.seeds.size();
    by_size.emplace_back(size, std::move(part));
  }
  // The largest first, so that a later copy of a store replaces an earlier one.
  std::stable_sort(by_size.begin(), by_size.end(), [](const auto& a, const auto& b) {
    if (a.first != b.first) return a.first > b.first;
    return a.second.seeds.ranges() < b.second.seeds.ranges();
  });
  ScenarioTotals totals{.endings = kept.totals.endings,
                        .features = std::move(kept.totals.features)};
  SeedSet summed;
  std::vector<SummedRuns> overlapping;
  kept.parts.clear();
  for (auto& [size, part] : by_size) {
    const uint64_t fresh = part.seeds.without(summed).size();
    if (fresh == 0) continue;
    if (fresh == size) {
      combine_sums(totals, part.sums, [](auto a, auto b) { return a + b; });
      summed.add(part.seeds);
      kept.parts.push_back(std::move(part));
    } else if (overlapping.empty() || overlapping.back().seeds.ranges() != part.seeds.ranges()) {
      overlapping.push_back(std::move(part));
    }
  }
  for (SummedRuns& part : overlapping) {
    combine_sums(totals, part.sums, [](auto a, auto b) { return std::max(a, b); });
    kept.parts.push_back(std::move(part));
  }
  totals.runs_not_summed = kept.seeds.without(summed).size();
  kept.totals = std::move(totals);
}

void KeptUnion::add(Kept kept) {
  const bool disjoint = kept.seeds.without(all_.seeds).size() == kept.seeds.size();
  FeatureCounts& features = all_.totals.features;
  for (const auto& [feature, runs] : kept.totals.features.counts()) {
    const auto known = features.counts().find(feature);
    const uint8_t counted = disjoint || known == features.counts().end() ? 0 : known->second;
    if (runs > counted) features.add(feature, static_cast<uint64_t>(runs - counted));
  }
  all_.seeds.add(kept.seeds);
  for (size_t i = 0; i < kEndings; ++i) all_.by_ending[i].add(kept.by_ending[i]);
  for (const auto& [summary, seeds] : kept.by_check_summary) {
    all_.by_check_summary[summary].add(seeds);
  }
  for (CampaignFinding& finding : kept.findings) {
    std::pair<uint64_t, std::string> key(finding.seed, finding.verdict);
    findings_.try_emplace(std::move(key), std::move(finding));
  }
  for (SummedRuns& part : kept.parts) all_.parts.push_back(std::move(part));
  all_.controls.merge(kept.controls);
}

Kept KeptUnion::take() {
  // One seed may have ended in two ways: in two guided trials, or by hanging on a slow machine.
  // The ending that says more counts.
  constexpr auto kPass = static_cast<size_t>(Verdict::kPass);
  constexpr auto kExplored = static_cast<size_t>(Ending::kExplored);
  SeedSet taken;
  for (size_t i = 0; i < kEndings; ++i) {
    if (i != kPass && i != kExplored) claim(all_.by_ending[i], taken);
  }
  for (const size_t i : {kPass, kExplored}) claim(all_.by_ending[i], taken);
  for (size_t i = 0; i < kEndings; ++i) {
    all_.totals.endings[static_cast<Ending>(i)] = all_.by_ending[i].size();
  }
  taken = {};
  auto& summaries = all_.by_check_summary;  // in reverse order a violation comes before a pass
  for (auto summary = summaries.rbegin(); summary != summaries.rend(); ++summary) {
    claim(summary->second, taken);
  }
  for (auto& [key, finding] : findings_) all_.findings.push_back(std::move(finding));
  all_.totals.features.set_runs(all_.totals.runs());
  sum_parts(all_);
  return std::move(all_);
}

}  // namespace seedbed
