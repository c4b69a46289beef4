// Isolation levels of a RandomHistory by their definitions. It tries every subset of the unknown
// transactions, every commit order, every snapshot and every write that a read may have seen. It
// builds no dependency graph, and shares only the table of levels with the checker.
#pragma once

#include <bitset>

#include "sim/check/isolation/isolation_level.h"
#include "tests/engine/check/transactions/random_history.h"

namespace seedbed {

// A bit for each IsolationLevel.
std::bitset<kIsolationLevels> levels_by_brute_force(const RandomHistory& history);

}  // namespace seedbed
