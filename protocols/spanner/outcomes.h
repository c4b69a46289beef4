// Outcomes: the outcomes of transactions that a group remembers, so that a repeated request changes
// nothing and a participant can ask. An outcome is forgotten when nobody needs it any more; from
// then on the transaction is presumed aborted. It is a pure value.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/parts/locks/age.h"
#include "protocols/parts/ranges/layout.h"
#include "protocols/spanner/rules.h"

namespace seedbed::spanner {

// The commit timestamp; nothing if the transaction is aborted.
using Outcome = std::optional<Timestamp>;

// What a leader has heard of clients and participants. It logs this from time to time, and after
// that it neither prepares nor commits a transaction that is_finished().
struct Watermarks {
  // For a client and its incarnation: it no longer waits for transactions with lower numbers.
  std::map<std::pair<NodeId, uint64_t>, uint64_t> finished_below;
  // For a group: it has logged the outcome of all transactions with lower prepare timestamps.
  std::map<ranges::RangeId, Timestamp> resolved_below;

  bool is_finished(const locks::TxnId& id) const;
  // `first_open` is the oldest transaction for which its client waits.
  void note_client(const locks::TxnId& first_open);
  void note_participant(ranges::RangeId group, Timestamp resolved);

  bool operator==(const Watermarks&) const = default;
};

struct Outcomes {
  struct Entry {
    Outcome outcome;
    std::vector<ranges::RangeId> participants;  // of a commit, at its coordinator
  };

  std::map<locks::TxnId, Entry> entries;
  Watermarks watermarks;

  // Null while the transaction may still commit, as far as this group knows.
  const Outcome* find(const locks::TxnId& id) const;
  void forget_below(Watermarks marks, const Rules& rules);
};

}  // namespace seedbed::spanner
