// Suggests read results that would have avoided an anomaly.
#pragma once

#include <string>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/history/history.h"

namespace seedbed {

// Returns alternatives such as "T1 could have read x=3", each sufficient by itself. Considers only
// the anomaly's transactions and the writers that they read from. Empty if the anomaly is not a
// short cycle, or if changing one read cannot remove it.
std::vector<std::string> legal_reads(const History& history, const ShownAnomaly& anomaly);

// Sets `legal` in each anomaly of `verdict`.
void find_legal_reads(const History& history, IsolationVerdict* verdict);

}  // namespace seedbed
