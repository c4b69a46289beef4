// Groups: findings that are probably one bug. One bug breaks several promises, in one run or in
// another, and under whatever faults there were: findings belong together if the same check broke
// in both, or if others lie between them of which that is true.
//
//   for (const Group& group : group_findings(result.findings)) show(*group.first, group.count);
#pragma once

#include <string>
#include <vector>

#include "sim/explore/campaign/results.h"

namespace seedbed {

// The kinds of faults that fired before it, by name.
std::vector<std::string> faults_of(const CampaignFinding& finding);

struct Group {
  const CampaignFinding* first = nullptr;  // of the lowest seed; belongs to the caller's findings
  uint64_t count = 0;
  Tally checks;                     // behind the verdicts, the most frequent first
  std::vector<std::string> faults;  // that fired in every one of its runs
};

// What the caller knows of the scenarios, by their position in the campaign. What is not there is
// of its own kind.
struct Kinship {
  std::vector<size_t> code;     // the same number: the same code under test
  std::vector<bool> one_bug{};  // whatever breaks there does so because of one planted bug
};

// The largest first; of two as large, the one that was found at the lower seed. Findings of
// scenarios that are not akin are never in one group. The result points into `findings`.
std::vector<Group> group_findings(const std::vector<CampaignFinding>& findings,
                                  const Kinship& kinship = {});

}  // namespace seedbed
