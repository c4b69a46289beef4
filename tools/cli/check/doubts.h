// Verdicts that rest on how a file was read. The same history is judged a second time, read the
// other way; if the two verdicts differ, the first is withheld or gets a hint.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/history/finding.h"
#include "sim/history/history.h"
#include "tools/cli/check/history.h"
#include "tools/cli/common/exit_code.h"

namespace seedbed {

// Judges a history as the command line asks, without printing or writing anything.
using QuietJudge = std::function<ExitCode(History history)>;

// Returns why `history` must be called inconclusive whatever its verdict, or an empty string:
// - it passes only because all reads of some key returned nil and were left out, or
// - its times contradict its lines, and the two orders do not give the same verdict.
// --nil-read and --order settle these.
std::string reason_to_withhold(const History& history, const std::vector<Finding>& findings,
                               const HistoryCheckOptions& options, const QuietJudge& judge);

// For a history with a violation: a clause that names --order times if it passes in the order of
// its times, or an empty string.
std::string passes_in_time_order(const History& history, const HistoryCheckOptions& options,
                                 const QuietJudge& judge);

}  // namespace seedbed
