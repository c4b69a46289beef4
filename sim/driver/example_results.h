// Adds the searches among example requests to the result of a hunt. `hunt` does that with the
// searches that it has made, and `merge` with those of its stores.
//
//   add_example_searches(searches, options, result);
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/controls.pb.h"

namespace seedbed {

// By the position of the scenario in its hunt.
using ExampleSearches = std::map<size_t, explore::ExampleSearch>;

// A finding with a trial counts as a guided one: its seed is the number of the trial.
CampaignFinding campaign_finding_of(const explore::ExampleFinding& found, size_t scenario,
                                    uint64_t seed_of_search);
// True if one of `searches` has found `finding`.
bool is_example_finding(const CampaignFinding& finding, const ExampleSearches& searches);

// Adds their findings, gaps and failures. The trials count as the runs of a scenario that has no
// others, which sets their `counted_runs`.
void add_example_searches(ExampleSearches& searches, const CampaignOptions& options,
                          CampaignResult& result);

// What a search that has ended early did not try, as a sentence. Otherwise empty.
std::string untried_examples(const explore::ExampleSearch& search);

// For `merge`. Throws StoreError.
void store_example_search(explore::ExampleSearch search, size_t scenario, Store& store);
// Of several searches, the one with the most findings, or else with the most trials.
std::optional<explore::ExampleSearch> example_search_in(const Kept& kept);
// The findings of all searches in a store, without a command. Throws as read_findings() does.
std::vector<StoredFinding> read_example_findings(const std::string& store);

}  // namespace seedbed
