// Linearizable, with the order of the log as a proposal (sim/check/linear/proposed_order.h).
#pragma once

#include <memory>
#include <string>

#include "sim/check/checker.h"

namespace seedbed::raft {

// Gives the verdicts of LinearizabilityChecker for the key-value model, but searches only if the
// log's order does not explain the history. Unlike that checker, it keeps the whole history.
std::unique_ptr<Checker> make_linearizable_by_log(std::string name);

}  // namespace seedbed::raft
