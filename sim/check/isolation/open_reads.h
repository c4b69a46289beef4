// Checks the visibility-based levels for histories with open reads: reads of a value that several
// transactions wrote, whose source is therefore ambiguous.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// Whether each open read can be assigned a source so that `level`, which must be below kPrefix,
// holds. Assigns one read at a time, likeliest source first, and backtracks on a violation, which
// further reads cannot remove. Returns kUndecided after `max_steps`.
LevelStatus judge_open_reads(const History& history, const Versions& versions,
                             const LevelInfo& level, uint64_t max_steps);

struct OpenReadsVerdict {
  LevelStatus status = LevelStatus::kUndecided;
  // If the level holds: the source of each open read, for Versions::decided().
  std::vector<uint32_t> found;
  // If it is violated: a few indices into Versions::open_reads() with no valid joint assignment.
  std::vector<uint32_t> culprits;
};

// As judge_open_reads(), with the evidence for the verdict.
OpenReadsVerdict search_open_reads(const History& history, const Versions& versions,
                                   const LevelInfo& level, uint64_t max_steps);

}  // namespace seedbed
