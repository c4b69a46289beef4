// Prepares the facts of a finding, where a checker keeps some that may not have happened.
//
//   violate(event, message, in_order({last_commit_, fact(event, "reads an older value")}));
#pragma once

#include <algorithm>
#include <vector>

#include "sim/check/checker.h"

namespace seedbed {

// The facts that were set, in order of time.
inline std::vector<Fact> in_order(std::vector<Fact> facts) {
  std::erase_if(facts, [](const Fact& one) { return one.event == kNoEvent; });
  std::stable_sort(facts.begin(), facts.end(),
                   [](const Fact& one, const Fact& other) { return one.event < other.event; });
  return facts;
}

}  // namespace seedbed
