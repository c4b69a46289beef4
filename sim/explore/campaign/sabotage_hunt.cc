#include "sim/explore/campaign/sabotage_hunt.h"

#include <algorithm>

#include "sim/explore/expectation.h"

namespace seedbed {
namespace {

const CampaignFinding* first_bug(const CampaignResult& campaign) {
  const auto found =
      std::find_if(campaign.findings.begin(), campaign.findings.end(), tells_of_a_bug);
  return found == campaign.findings.end() ? nullptr : &*found;
}

// Whether the seed also fails without the sabotage, in which case the finding proves nothing.
bool breaks_without(const CampaignOptions& options, const CampaignFinding& finding) {
  CampaignOptions once = options;
  once.scenarios = {options.scenarios[finding.scenario]};
  once.first_seed = finding.seed;
  once.seeds = 1;
  once.workers = 1;
  once.progress = {};
  return first_bug(run_campaign(once)) != nullptr;
}

CampaignOptions with_mistake(CampaignOptions options, const SabotageInfo& sabotage) {
  for (Scenario& scenario : options.scenarios) set_mutant(scenario, sabotage.name);
  options.until_bug = true;
  return options;
}

// Hunts with one sabotage, continuing past seeds that also fail without it.
Sabotaged plant(const CampaignOptions& options, const SabotageInfo& sabotage,
                SabotageResult& result) {
  Sabotaged planted{.sabotage = &sabotage};
  CampaignOptions hunt = with_mistake(options, sabotage);
  const uint64_t end = options.first_seed + options.seeds;
  while (hunt.first_seed < end) {
    hunt.seeds = end - hunt.first_seed;
    const CampaignResult campaign = run_campaign(hunt);
    result.interrupted = campaign.interrupted;
    result.failure = campaign.failure;
    planted.runs += campaign.runs;
    planted.strikes += count_of(campaign.totals().probes, sabotage.name);
    const CampaignFinding* bug = first_bug(campaign);
    if (bug == nullptr || result.interrupted || !result.failure.empty()) break;
    if (!breaks_without(options, *bug)) {
      planted.noticed = *bug;
      planted.seeds = bug->seed - options.first_seed + 1;
      break;
    }
    hunt.first_seed = bug->seed + 1;
  }
  return planted;
}

}  // namespace

SabotageResult hunt_sabotaged(const CampaignOptions& options) {
  SabotageResult result;
  CampaignOptions plain = options;
  plain.twice_permille = 0;
  plain.kept.clear();
  plain.store = nullptr;
  for (const SabotageInfo& sabotage : sabotages()) {
    Sabotaged planted = plant(plain, sabotage, result);
    if (result.interrupted || !result.failure.empty()) break;
    result.planted.push_back(std::move(planted));
  }
  return result;
}

}  // namespace seedbed
