// Levels that go by what is seen, where it is open which of several writes some reads found.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// Whether each open read can have found one of its sources so that the level is kept, which must be
// below kPrefix. Tries one read after the other, the likeliest source first, and goes back where
// the level is broken already: more reads never mend it. kUndecided: `max_steps` were looked at.
LevelStatus judge_open_reads(const History& history, const Versions& versions,
                             const LevelInfo& level, uint64_t max_steps);

struct OpenReadsVerdict {
  LevelStatus status = LevelStatus::kUndecided;
  // If the level is kept: the source of each open read, for Versions::decided().
  std::vector<uint32_t> found;
  // If it is broken: a few places in Versions::open_reads() that have no valid sources together.
  std::vector<uint32_t> culprits;
};

// As judge_open_reads(), with the evidence for the verdict.
OpenReadsVerdict search_open_reads(const History& history, const Versions& versions,
                                   const LevelInfo& level, uint64_t max_steps);

}  // namespace seedbed
