// SabotageHunt: injects each generic bug (sim/world/sabotage.h) into a protocol in turn, and
// reports which check detects it. An undetected bug points to a guarantee that is unchecked, or
// that the protocol does not give.
//
//   SabotageResult result = hunt_sabotaged({.scenarios = {scenario}, .seeds = 200, .workers = 8});
//   for (const Sabotaged& planted : result.planted) if (planted.missed()) ...
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/explore/campaign/campaign.h"
#include "sim/world/sabotage.h"

namespace seedbed {

struct Sabotaged {
  const SabotageInfo* sabotage = nullptr;
  uint64_t runs = 0;
  uint64_t strikes = 0;  // how often the sabotage took effect, over all runs
  // The first finding that does not occur without the sabotage.
  std::optional<CampaignFinding> noticed;
  uint64_t seeds = 0;  // seeds run up to that finding

  bool idle() const { return !noticed && strikes == 0; }
  bool missed() const { return !noticed && strikes > 0; }
};

struct SabotageResult {
  std::vector<Sabotaged> planted;  // in the order of sabotages(); fewer if it was interrupted
  bool interrupted = false;
  std::string failure;  // why the hunt could not continue; usually empty
};

// The scenarios must have no mutants. Each sabotage runs through the seeds until one detects it.
// Forks, as run_campaign does.
SabotageResult hunt_sabotaged(const CampaignOptions& options);

}  // namespace seedbed
