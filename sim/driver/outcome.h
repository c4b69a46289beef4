// SearchOutcome: what a run, a finding or a whole search says about the code under test. Every kind
// of search is classified here, and each verb has a table of its own words and exit codes.
//
//   if (classify(run_campaign(options)) == SearchOutcome::kPass) ...
#pragma once

#include <cstdint>
#include <string>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/reproducer/regress.h"

namespace seedbed {

// Where several apply, the later one counts.
enum class SearchOutcome : uint8_t {
  kPass,
  kInconclusive,
  kIncomplete,  // nothing failed, but the runs have left a gap
  kFinding,
  kNondeterminism,
  kInterrupted,
  kError,  // the search itself has failed
};

SearchOutcome classify(Verdict verdict);
SearchOutcome classify(const CampaignFinding& finding);
SearchOutcome classify(const RegressionResult& result);
SearchOutcome classify(const CampaignResult& result, bool gaps_are_warnings = false);

// Whether the hunt itself failed, so that the absence of findings proves nothing.
bool has_failed(const CampaignResult& result);
// Why it has failed. `result` must have.
std::string failure_of_hunt(const CampaignResult& result);

// Whether it ended in a verdict: a crash, a hang or nondeterminism has no script.
bool can_be_recorded(const CampaignFinding& finding);
// False if the finding says nothing about its run, or if each run would wait for a hung program.
bool is_worth_shrinking(const CampaignFinding& finding);

// "seed 3", or "trial 3".
std::string name_of_run(const CampaignFinding& finding);
// The number of seeds of a hunt without --seeds: unlimited in practice.
inline constexpr uint64_t kEndlessSeeds = uint64_t{1} << 30;

}  // namespace seedbed
