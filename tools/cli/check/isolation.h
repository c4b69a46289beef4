// seedbed check of transactions: which isolation levels a history keeps, and what shows that it
// breaks the others.
#pragma once

#include <optional>
#include <string>

#include "sim/check/isolation/isolation.h"
#include "tools/cli/check/weaker.h"

namespace seedbed {

// The level that is asked for. Where a history knows no time but that of sessions, a plain name
// means the level with session order, as the tools do that write such files. Without a name it is
// strict serializability, or serializability where there is no time. nullptr: there is no such
// level.
const LevelInfo* level_asked(const History& history, const std::optional<std::string>& name);

// What is said of it, and what was found.
struct LevelsOpinion {
  WeakOpinion said;
  IsolationVerdict verdict;
  bool by_steps = true;  // of transactions, so that there can be a certificate
};
LevelsOpinion judge_levels(const History& history, const LevelInfo& asked,
                           const IsolationOptions& options = {});

// A verdict that was reached. What is kept passes only without a message: that says why it may not
// be so. `only`: no other level was asked for.
LevelsOpinion tell_levels(const History& history, const LevelInfo& asked, IsolationVerdict verdict,
                          const std::string& message, bool only);

}  // namespace seedbed
