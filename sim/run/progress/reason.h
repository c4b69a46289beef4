// Completes the reason of a verdict with what the failed check cannot know.
#pragma once

#include <string>

#include "sim/run/verdict.h"

namespace seedbed {

// Appends `clause`, unless it is empty, to the reason and to the message of the check behind it.
inline void add_to_reason(RunResult& result, const std::string& clause) {
  if (clause.empty()) return;
  result.reason += "; " + clause;
  for (CheckResult& check : result.checks) {
    if (check.name == result.reason_check) check.message += "; " + clause;
  }
}

}  // namespace seedbed
