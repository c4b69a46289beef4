// seedbed check for transactions: the isolation levels that a history satisfies, and the anomalies
// that violate the others.
#pragma once

#include <optional>
#include <string>

#include "sim/check/isolation/isolation.h"
#include "tools/cli/check/weaker.h"

namespace seedbed {

// Returns the level called `name`, or nullptr if it is unknown. If the history has only session
// order, a plain name means the level with session order, as in the tools that write such files.
// The default is strict serializability, or serializability without real-time order.
const LevelInfo* level_asked(const History& history, const std::optional<std::string>& name);

// An isolation verdict and its report.
struct LevelsOpinion {
  WeakOpinion said;
  IsolationVerdict verdict;
  bool by_steps = true;  // transaction steps were checked, so a certificate is possible
};
LevelsOpinion judge_levels(const History& history, const LevelInfo& asked,
                           const IsolationOptions& options = {});

// Formats `verdict`. A satisfied level passes only if `message`, a reason to doubt it, is empty.
// `only` means that no other level was requested.
LevelsOpinion tell_levels(const History& history, const LevelInfo& asked, IsolationVerdict verdict,
                          const std::string& message, bool only);

}  // namespace seedbed
