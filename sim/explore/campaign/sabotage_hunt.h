// SabotageHunt: plants each general mistake (sim/world/sabotage.h) in a protocol, one after the
// other, and looks which of its checks notices it. What none notices is a promise that nobody
// checks, or one that the protocol never made.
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
  uint64_t strikes = 0;  // how often it did something, in all runs
  // What the first run showed in which something broke that holds without the mistake.
  std::optional<CampaignFinding> noticed;
  uint64_t seeds = 0;  // until then

  bool idle() const { return !noticed && strikes == 0; }
  bool missed() const { return !noticed && strikes > 0; }
};

struct SabotageResult {
  std::vector<Sabotaged> planted;  // in the order of sabotages(); fewer if it was interrupted
  bool interrupted = false;
  std::string failure;  // why it could not go on; as a rule empty
};

// The scenarios have no mutants. Every mistake gets all seeds, and ends with the first that shows
// it. Forks, as run_campaign does.
SabotageResult hunt_sabotaged(const CampaignOptions& options);

}  // namespace seedbed
