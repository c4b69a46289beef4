// The planted bugs of spanner.
#include <array>

#include "protocols/spanner/rules.h"

namespace seedbed::spanner {
namespace {

constexpr auto kMutants = std::to_array<PlantedBug<Mutant>>({
    {Mutant::kTrustsOneMaster, "spanner.trusts-one-master",
     "A daemon believes the first time master that answers.", "TrueTime",
     "Corbett et al.: Spanner, OSDI 2012, section 3"},
    {Mutant::kNeverWidens, "spanner.never-widens",
     "The interval does not widen while the local clock drifts between two polls.", "TrueTime",
     "Corbett et al.: Spanner, OSDI 2012, section 3"},
    {Mutant::kNewLeaderDoesNotWait, "spanner.new-leader-does-not-wait",
     "A new leader takes the lease before the old one has expired.", "LeaseBounds",
     "Corbett et al.: Spanner, OSDI 2012, section 4.1.1"},
    {Mutant::kServesAfterLease, "spanner.serves-after-lease",
     "A leader serves reads after its lease has expired.", "LeaseBounds",
     "Corbett et al.: Spanner, OSDI 2012, section 4.1.1"},
    {Mutant::kAbdicatesWithoutSMax, "spanner.abdicates-without-s-max",
     "A leader hands over at once, so its successor may write below the reads that it served.",
     "DisjointLeases, LeaseBounds", "https://github.com/tikv/tikv/pull/8468"},
    {Mutant::kNoCommitWait, "spanner.no-commit-wait",
     "A commit is acknowledged before its timestamp has certainly passed.",
     "ExternalConsistency, CommitWait", "Corbett et al.: Spanner, OSDI 2012, section 4.1.2"},
    {Mutant::kWaitsOnMidpoint, "spanner.waits-on-midpoint",
     "Commit wait ends when the middle of the interval has passed the timestamp.",
     "CommitWait, ExternalConsistency", "Corbett et al.: Spanner, OSDI 2012, section 4.2.1"},
    {Mutant::kFollowerSkipsCommitWait, "spanner.follower-skips-commit-wait",
     "A follower shows a commit that the leader does not show yet.", "CommitWait",
     "https://github.com/pingcap/tidb/issues/43583"},
    {Mutant::kCommitsAtEarliest, "spanner.commits-at-earliest",
     "The commit timestamp is computed from what the groups have seen, and may lie in the past.",
     "ExternalConsistency, CommitWait", "https://github.com/tikv/tikv/issues/8589"},
    {Mutant::kCommitsBelowPrepare, "spanner.commits-below-prepare",
     "The coordinator ignores the prepare timestamps.", "Atomic",
     "Corbett et al.: Spanner, OSDI 2012, section 4.1.3"},
    {Mutant::kAppliesAtPrepare, "spanner.applies-at-prepare",
     "A participant applies its writes at its prepare timestamp.", "SnapshotReads",
     "Corbett et al.: Spanner, OSDI 2012, section 4.2.1"},
    {Mutant::kLosesPreparedLocks, "spanner.loses-prepared-locks",
     "A new leader does not restore the locks of prepared transactions.", "TwoPhaseLocking",
     "Corbett et al.: Spanner, OSDI 2012, section 4.2.1"},
    {Mutant::kTrustsLostLocks, "spanner.trusts-lost-locks",
     "A transaction commits although a change of leader has dropped its read locks.",
     "SnapshotReads", "https://github.com/yugabyte/yugabyte-db/issues/32503"},
    {Mutant::kForgetsUnresolvedCommit, "spanner.forgets-unresolved-commit",
     "A coordinator forgets a commit before all participants have logged it, and presumes an "
     "abort.",
     "Atomic", "Bernstein, Hadzilacos, Goodman: Concurrency Control and Recovery, 1987, chapter 7"},
    {Mutant::kReadKeepsSMax, "spanner.read-keeps-s-max",
     "A read does not advance s_max, so a later write may get a timestamp below it.", "SafeTime",
     "https://github.com/yugabyte/yugabyte-db/issues/660"},
    {Mutant::kSafeTimeIgnoresPrepared, "spanner.safe-time-ignores-prepared",
     "A replica serves a timestamp below which a prepared transaction may still commit.",
     "SafeTime", "Corbett et al.: Spanner, OSDI 2012, section 4.1.3"},
    {Mutant::kLastTsDespitePrepared, "spanner.last-ts-despite-prepared",
     "A read uses LastTS() and misses a commit that is acknowledged but not yet applied.",
     "ExternalConsistency, FreshReads", "https://github.com/tikv/tikv/issues/8589"},
    {Mutant::kLastTsDespiteProposed, "spanner.last-ts-despite-proposed",
     "A read uses LastTS() while a commit with a past timestamp is still being replicated.",
     "FreshReads", "Corbett et al.: Spanner, OSDI 2012, section 4.2.2"},
    {Mutant::kReadsCollectedVersions, "spanner.reads-collected-versions",
     "A replica serves a timestamp whose versions it has collected.", "SnapshotReads",
     "https://github.com/yugabyte/yugabyte-db/issues/288"},
    {Mutant::kIdleSafeTimeStalls, "spanner.idle-safe-time-stalls",
     "The safe time of an idle group does not advance.", "Advances",
     "https://github.com/yugabyte/yugabyte-db/issues/124"},
    {Mutant::kChapter, "spanner.ch06-point-clock-no-locks",
     "TT.now() is used as a point for the commit timestamp, and nothing is locked.",
     "Monotonic, TwoPhaseLocking, Atomic, SnapshotReads, SafeTime",
     "a Spanner transaction in ten lines"},
});

}  // namespace

std::span<const PlantedBug<Mutant>> mutants() { return kMutants; }

}  // namespace seedbed::spanner
