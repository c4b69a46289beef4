// What the transactions of an anomaly could have found instead, so that there were none.
#pragma once

#include <string>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/history/history.h"

namespace seedbed {

// "T1 could have read x=3", "T2 could have found the 8 in y": each alone would do. Looks at these
// transactions and at those that wrote what they found, and at no others. Empty: that is no circle
// of few transactions, or no single read could mend it.
std::vector<std::string> legal_reads(const History& history, const ShownAnomaly& anomaly);

// Of each anomaly of the verdict.
void find_legal_reads(const History& history, IsolationVerdict* verdict);

}  // namespace seedbed
