// The invariants of cockroach beyond those of its ranges (protocols/parts/ranges/checks). The
// ledger's interpreter must be a TxnView.
#pragma once

#include <memory>

#include "protocols/parts/ranges/checks/ledger.h"

namespace seedbed::cockroach {

// CommitCondition: a transaction is acknowledged or committed only if all its writes have intents
// at or below its timestamp. From then on it cannot abort, and its timestamp cannot change.
std::unique_ptr<Checker> make_commit_condition(ranges::LedgerPtr ledger);

// AbortStands: a transaction that was reported as aborted never commits.
std::unique_ptr<Checker> make_abort_stands(ranges::LedgerPtr ledger);

// ClosedTimestamp: a range's closed timestamp never falls, and no intent is laid at or below it.
std::unique_ptr<Checker> make_closed_timestamp(ranges::LedgerPtr ledger);

struct RecordBounds {
  Duration open;  // PENDING or STAGING
  Duration finalized = Duration::max();
};
// RecordsEnd: once the faults are over, no record stays unchanged for longer than its bound. So an
// implicit commit becomes explicit, and garbage is collected.
std::unique_ptr<Checker> make_records_end(ranges::LedgerPtr ledger, RecordBounds bounds);

// WaitersInOrder: no batch locks a key for which an earlier batch waits at the same leaseholder.
std::unique_ptr<Checker> make_waiters_in_order(ranges::LedgerPtr ledger);

struct HeartbeatTimes {
  Duration interval{};
  Duration extra_time{};  // as in Settings
};
// Heartbeats: from its first write until it ends, a transaction's gateway sends heartbeats.
std::unique_ptr<Checker> make_heartbeats(ranges::LedgerPtr ledger, const HeartbeatTimes& times);

struct Timeouts {
  Duration heartbeat;
  Duration statement;
  Duration idle;
  Duration closed_lag;
};
// AbortsJustified: a push aborts only an expired, deadlocked or lower-priority transaction, a
// refresh fails only after a write to what was read, and no statement or session times out early.
std::unique_ptr<Checker> make_aborts_justified(ranges::LedgerPtr ledger, const Timeouts& timeouts);

}  // namespace seedbed::cockroach
