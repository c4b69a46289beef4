// What a hunt found, as alerts for a build server.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/ci/alert.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// An alert for each group of findings in each scenario, and a warning for each scenario with gaps.
// `with_pages` says whether the reproducers get pages (pages.h).
Alerts alerts_of(const Hunt& hunt, bool with_pages, const Context& context);

// Like reproduce_line(), but for a reader with another checkout of the same repository: the command
// has no absolute path where a relative one exists.
std::string portable_reproduce_line(Selection selection, CampaignFinding finding,
                                    const Context& context);

// The sentences of the result's `missing` about that scenario, or about none in particular.
std::vector<std::string> gaps_of(const Hunt& hunt, size_t scenario);

// Why the hunt has not judged all that it should; empty if it has.
std::string why_it_stopped(const Hunt& hunt);

// A reason why a scenario has not passed in full, although nothing broke.
struct Reservation {
  std::string kind;  // "inconclusive" or "incomplete"
  std::string why;
  bool fails_hunt = true;  // false if it leaves the exit code 0
};
// None if the hunt has found a bug or was stopped: its reports then say that.
std::vector<Reservation> reservations_about(const Hunt& hunt, size_t scenario);

// The line of the assertion that failed in the finding, if that is known.
SourceLine source_of(const Hunt& hunt, const CampaignFinding& finding);

// "raft/crashes raft.b10-vote-before-sync", or only the name if there is no mutant.
std::string name_with_mutant(const Scenario& scenario);

}  // namespace seedbed
