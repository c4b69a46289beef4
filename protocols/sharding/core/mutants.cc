// The planted bugs of sharding.
#include <array>

#include "protocols/sharding/core/rules.h"

namespace seedbed::sharding {
namespace {

constexpr auto kMutants = std::to_array<PlantedBug<Mutant>>({
    {Mutant::kRebuildsRing, "sharding.rebuilds-ring",
     "Adding a shard computes all tokens anew, so keys also move between the old shards.",
     "MinimalMovement", "Karger et al.: Consistent Hashing and Random Trees, STOC 1997"},
    {Mutant::kReadsAnyKey, "sharding.old-owner-reads",
     "A shard answers a stale router's read of a key that has moved away.", "Linearizable",
     "https://github.com/scylladb/scylladb/issues/18199"},
    {Mutant::kReadsUnconfirmed, "sharding.deposed-leader-reads",
     "A shard's leader answers reads without confirming that it still leads.", "ReadsConfirmed",
     "Ongaro: Consensus, 2014, section 6.4"},
});

constexpr auto kMutantsOfMoves = std::to_array<PlantedBug<mover::Mutant>>({
    {mover::Mutant::kCopiesOnce, "sharding.ch18-copy-then-switch",
     "Keys are copied while the old ring still routes writes, and then the ring is replaced.",
     "NoLostWrite, DeletedStaysDeleted, Verified",
     "https://github.com/vitessio/vitess/issues/6951"},
    {mover::Mutant::kActivatesBeforeRelease, "sharding.two-owners",
     "The new shard takes writes while the old one still answers reads.", "OneOwner",
     "https://github.com/hazelcast/hazelcast/pull/8147"},
    {mover::Mutant::kRollsBackAfterCommit, "sharding.old-owner-reclaims",
     "A new coordinator rolls back a move that has committed, and the old shard takes writes "
     "again.",
     "SourceIntact", "https://github.com/arangodb/arangodb/pull/12476"},
    {mover::Mutant::kOmitsWrappedRange, "sharding.wrapped-range-stays",
     "A move leaves out the range after the last token, where the ring wraps around.",
     "MinimalMovement", "DeCandia et al.: Dynamo, SOSP 2007, section 4.2"},
    {mover::Mutant::kLeavesAnswers, "sharding.answers-stay-behind",
     "The answers to clients do not move with the keys, so a retried write is executed again.",
     "ExecutedOnce", "Ongaro: Consensus, 2014, section 6.3"},
    {mover::Mutant::kRefreshesOnlyIfRedirected, "sharding.router-waits-for-redirect",
     "A router keeps its ring when a shard is silent, although that shard has been removed.",
     "Progress", "https://github.com/davenverse/rediculous/pull/12"},
});

}  // namespace

std::span<const PlantedBug<Mutant>> mutants() { return kMutants; }

std::span<const PlantedBug<mover::Mutant>> mutants_of_moves() { return kMutantsOfMoves; }

}  // namespace seedbed::sharding
