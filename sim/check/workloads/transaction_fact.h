// How checkers of transactions show one of them among their facts.
#pragma once

#include "sim/check/entry_fact.h"

namespace seedbed {

// The transaction, with what it asked and found, at the moment when it returned.
inline Fact transaction_fact(const History& history, const Entry& entry) {
  return entry_fact(entry, to_string(history, entry) + ' ' +
                               (entry.ok() ? "ended ok" : describe(history, entry)));
}

}  // namespace seedbed
