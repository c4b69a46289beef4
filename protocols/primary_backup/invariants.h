// What the primary-backup service promises, held against a run: its disks, its messages, and what
// clients were told.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/primary_backup/invariants_disks.h"
#include "protocols/primary_backup/rules.h"
#include "sim/check/checker.h"

namespace seedbed::primary_backup {

using Disks = std::shared_ptr<ReplicaDisks>;

// What was acknowledged stands on as many disks as the policy says, when it is acknowledged and in
// the end, and on that of every primary when its reign begins, unless a later one has begun.
// Evaluates acknowledged writes.
//
// An asynchronous primary promises less. If it is replaced, the tail of what it acknowledged is
// lost: that is the weakness WAL-W1. It is recognised by this: no entry of the write was ever on a
// second disk (is_committed). Anything else that is lost is a violation there too.
//
// So does one whose patience ends. What it acknowledges without its backups may be lost in the same
// way: WAL-W2. That is recognised by this: the write stood on a disk for as long as the patience
// lasts before the client was answered, never on as many as the policy says, and the primary of a
// later reign does not have it. `policy.patience` is in the world's time.
std::unique_ptr<Checker> make_durability(Disks disks, const AckPolicy& policy);

// Whatever a replica applies, every later primary has, whichever replicas it fences: no log without
// the entry is the best of enough. Copies alone do not tell: an entry of an earlier epoch may stand
// on many disks and yet give way to another (Ongaro, "Consensus", 2014, section 3.6.2). So
// a primary must also commit nothing before an entry of its own epoch is on enough disks. For
// policies that keep all that is acknowledged. Evaluates entries when they are applied first.
std::unique_ptr<Checker> make_applied_stays(Disks disks, const AckPolicy& policy);

// Clients are answered in an epoch's name by the replica that the authority gave it to, and by no
// other; and what a replica confirms to a primary, it confirms in the newest epoch that its disk
// has heard of. Evaluates answers.
std::unique_ptr<Checker> make_one_writer(Disks disks);

// Whoever answers reads because of its lease is the only primary: none of a later epoch has begun
// to reign, and as many backups as it takes are bound by their promises at that moment. And who has
// promised itself to a primary, neither helps another one to power before that is over, nor stands
// itself, whatever it goes through. Evaluates reigns, answers and fences.
struct Leased {
  size_t promises = 1;     // that a lease takes
  Duration lease = 300ms;  // for so long a backup is bound
  int64_t drift_ppm = 0;   // how wrong the rate of a clock may be
};
std::unique_ptr<Checker> make_lease_exclusion(const Leased& leased);

// Replicas that have applied the same entries have the same state. A violation names a key and its
// two values. Evaluates states.
std::unique_ptr<Checker> make_coherent(Disks disks);

// Logs that share an entry are identical up to it. Evaluates entries.
std::unique_ptr<Checker> make_replica_prefix(Disks disks);

// The data of a state on a disk is what its applied index says; the same index means the same state
// on all replicas. Evaluates states.
std::unique_ptr<Checker> make_applied_atomic(Disks disks);

// No replica executes an operation at two places of its log. `one_history`: nothing that was
// applied is ever taken back, so that no two replicas do, either. Evaluates executions.
std::unique_ptr<Checker> make_exactly_once(bool one_history);

// A get finds whatever the same client was told it has appended or has read before. For workloads
// that only append. Evaluates gets.
std::unique_ptr<Checker> make_reads_your_writes();

// A get finds a value that was there at most `bound` before the get began. Evaluates operations.
std::unique_ptr<Checker> make_bounded_staleness(Duration bound);

// The id and the hash of the state that a replica reports, as text.
std::optional<std::string> digest_of(const TraceEvent& event);

}  // namespace seedbed::primary_backup
