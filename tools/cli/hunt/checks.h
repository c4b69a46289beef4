// How each check ended in the runs of a hunt. Text, JSON and JUnit all read it from here.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/report/text.h"
#include "tools/cli/common/json.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

// The numbers of runs of one scenario in which a check ended each way.
struct CheckTally {
  std::string name;
  uint64_t passed = 0;
  uint64_t violated = 0;
  uint64_t stalled = 0;  // found a failure of progress
  uint64_t weaknesses = 0;
  uint64_t assumptions_broken = 0;
  uint64_t inconclusive = 0;

  uint64_t broken() const { return violated + stalled; }
  uint64_t excused() const { return weaknesses + assumptions_broken; }
  uint64_t runs() const { return passed + broken() + excused() + inconclusive; }
};

// Every check of the scenario's protocol in its order, also those that no run had. Counts only the
// seeds that the hunt asked for, whether it ran them or found them in its store.
std::vector<CheckTally> check_tallies(const Hunt& hunt, size_t scenario);

// [{"scenario", "name", "pass", "violation", ...}]: the checks that at least one run had.
Json check_tallies_json(const Hunt& hunt);

// Adds the items "excused", "not judged" and with `details` "broken", if some check belongs there.
void add_check_tallies(Page& page, const Hunt& hunt, bool details);

}  // namespace seedbed
