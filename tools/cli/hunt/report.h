// What a hunt found, as text and as JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/campaign/groups.h"
#include "sim/explore/campaign/shard.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

struct Hunt {
  std::vector<Selection> selections;  // in the order of the campaign's scenarios
  CampaignOptions options;
  CampaignResult result;
  std::string store;               // where results are kept; empty: nowhere
  std::vector<std::string> files;  // that are written beside it
  std::optional<HuntShard> shard{};
  Json merged{};  // what only `merge` reports in JSON; null in a hunt
  bool gaps_are_warnings = false;
};

// More seeds than anybody waits for: as many as a hunt without --seeds asks for.
inline constexpr uint64_t kEndlessSeeds = uint64_t{1} << 30;

// Whether an explorer other than the uniform one chose the runs.
bool is_guided(const Hunt& hunt);

Json hunt_json(const Hunt& hunt, std::string_view revision);
std::string hunt_text(const Hunt& hunt, const Context& context);

// Whether the hunt itself came to grief, so that what it did not find says nothing.
bool has_failed(const CampaignResult& result);
// A sentence; empty if it has not.
std::string why_it_failed(const Hunt& hunt);
// A sentence for each of the first seeds of which nothing is known although they were to be run.
std::vector<std::string> lost_sentences(const Hunt& hunt);

// What was found, one for each bug as far as can be told.
std::vector<Group> groups_of(const Hunt& hunt);

// The command that shows the finding again.
std::string reproduce_line(const Selection& selection, const CampaignFinding& finding);
// The settings that the seed draws, each as "path=value".
std::vector<std::string> drawn_for(const Selection& selection, uint64_t seed);
// The same for the run of a finding. Empty for a guided one, whose reproducer has them.
std::vector<std::string> drawn_for(const Selection& selection, const CampaignFinding& finding);
// "1..200", or where an endless hunt began.
std::string seeds_text(const Hunt& hunt);

}  // namespace seedbed
