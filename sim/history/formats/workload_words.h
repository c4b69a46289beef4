// Translates, for the models, the workloads of Jepsen and elle-cli whose operations differ from
// what their names suggest:
//
//   comments     a write adds a row, and a read finds all of them: a set
//   sequential   a write of k writes k_0, k_1 ... one after the other, and a read looks for them in
//                turn, the last first: registers, and only the order of each process counts
//   long-fork    transactions that only read, where the file lacks those that wrote: each value was
//                written by a separate transaction of unknown outcome
//
// Each function returns a note on what it changed. For any other workload, it returns nullopt and
// changes nothing.
#pragma once

#include <optional>
#include <string>

#include "sim/history/history.h"

namespace seedbed {

std::optional<std::string> open_comments(HistoryParts* parts);
std::optional<std::string> open_subkeys(HistoryParts* parts);
std::optional<std::string> add_unseen_writers(HistoryParts* parts);

}  // namespace seedbed
