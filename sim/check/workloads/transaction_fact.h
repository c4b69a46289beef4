// Converts a transaction to a Fact for a checker's report.
#pragma once

#include "sim/check/entry_fact.h"

namespace seedbed {

// A fact with the transaction's steps and outcome, dated as by entry_fact().
inline Fact transaction_fact(const History& history, const Entry& entry) {
  return entry_fact(entry, to_string(history, entry) + ' ' +
                               (entry.ok() ? "ended ok" : describe(history, entry)));
}

}  // namespace seedbed
