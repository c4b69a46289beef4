// Groups findings that probably have one cause. A bug can violate several checks, in different runs
// and under different faults. Groups are the transitive closure of "the same check failed in both".
// Failures of programs that say more than their check are grouped by their identity instead.
//
//   for (const Group& group : group_findings(result.findings)) show(*group.first, group.count);
#pragma once

#include <string>
#include <vector>

#include "sim/explore/campaign/results.h"

namespace seedbed {

// The names of the faults that fired before the finding.
std::vector<std::string> faults_of(const CampaignFinding& finding);

struct Group {
  const CampaignFinding* first = nullptr;  // lowest seed; points into the caller's findings
  uint64_t count = 0;
  Tally checks;                     // the checks that gave the verdicts, most frequent first
  std::vector<std::string> faults;  // the faults that fired in every run of the group
};

// How scenarios are related, indexed by position in the campaign. A scenario without an entry is
// unrelated to all others.
struct Kinship {
  std::vector<size_t> code;     // equal numbers mean the same code under test
  std::vector<bool> one_bug{};  // all failures of the scenario come from one planted bug
};

// Returns the groups, largest first, with ties broken by the lowest seed. Those that only rows of a
// database show come last. Findings of unrelated scenarios never share a group. The result points
// into `findings`.
std::vector<Group> group_findings(const std::vector<CampaignFinding>& findings,
                                  const Kinship& kinship = {});

}  // namespace seedbed
