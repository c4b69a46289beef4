// The union of what several stores know of one campaign.
//
//   KeptUnion all;
//   for (Kept& kept : stores) all.add(std::move(kept));
//   const Kept merged = all.take();
//
// Endings and findings are kept by seed, so their union is exact. Sums (faults, probes, events,
// processor time) are kept for each part, the runs of one store. Only parts that share no seed are
// added up. A part that overlaps others can only raise a sum to its own figure, so no seed counts
// twice, and a probe that any run reached stays reached.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/explore/campaign/results.h"

namespace seedbed {

// The tallies of ScenarioTotals, with the names under which a store keeps them.
inline constexpr std::array<std::pair<std::string_view, Tally ScenarioTotals::*>, 8> kTallyKinds{
    {{"fault", &ScenarioTotals::faults},
     {"fault_runs", &ScenarioTotals::fault_runs},
     {"probe", &ScenarioTotals::probes},
     {"looked", &ScenarioTotals::looked},
     {"strategy_runs", &ScenarioTotals::strategy_runs},
     {"strategy_core_ns", &ScenarioTotals::strategy_core_ns},
     {"strategy_findings", &ScenarioTotals::strategy_findings},
     {"gap_sign", &ScenarioTotals::gap_signs}}};

// Sets the sums of `kept.totals` from `kept.parts`, and drops the parts that add nothing.
void sum_parts(Kept& kept);

class KeptUnion {
 public:
  void add(Kept kept);
  Kept take();

 private:
  Kept all_;  // a seed may be in several of its sets until take()
  std::map<std::pair<uint64_t, std::string>, CampaignFinding> findings_;  // by seed and verdict
};

}  // namespace seedbed
