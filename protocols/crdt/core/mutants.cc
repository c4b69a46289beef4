#include "protocols/crdt/core/mutants.h"

#include <array>

namespace seedbed::crdt {
namespace {

constexpr std::array kMutants = {
    MutantInfo{Mutant::kB02, "crdt.b02-fewer-updates-are-older",
               "A state that has seen fewer updates is taken for an older one, and not merged.",
               "Converged", "https://github.com/basho/riak_dt/issues/78"},
    MutantInfo{Mutant::kB03, "crdt.b03-dot-as-key",
               "Removing one field also removes the others that the same update had changed.",
               "AsHistorySays", "https://github.com/basho/riak_dt/issues/90"},
    MutantInfo{Mutant::kB04, "crdt.b04-sum-survives-removal",
               "A counter in a map keeps one sum for each replica, which a concurrent increment "
               "saves from removal.",
               "AsHistorySays", "https://github.com/basho/riak/issues/354"},
    MutantInfo{Mutant::kB06, "crdt.b06-gaps-are-removals",
               "An update is applied although earlier ones are missing, which then count as seen.",
               "AsHistorySays", "https://github.com/akka/akka/issues/22188"},
    MutantInfo{Mutant::kB07, "crdt.b07-told-before-durable",
               "Updates are acknowledged and sent before they are on the disk.", "UpdatesDurable",
               "https://github.com/akka/akka/issues/23008"},
    MutantInfo{Mutant::kB08, "crdt.b08-forgets-before-all-know",
               "A replica that was away for long gets later updates, and never those it missed.",
               "Converged", "garbage collection before causal stability"},
    MutantInfo{Mutant::kB10, "crdt.b10-removed-for-ever",
               "What was removed from a set cannot be added again.", "AsHistorySays",
               "a two-phase set in the place of one that can add again"},
    MutantInfo{Mutant::kB12, "crdt.b12-latest-updates-only",
               "A replica that lacks many updates is sent the latest of them.", "Converged",
               "https://github.com/y-crdt/y-crdt/issues/268"},
    MutantInfo{Mutant::kB14, "crdt.b14-request-carried-out-twice",
               "A request that arrives a second time is carried out again.", "RequestsOnce",
               "operations delivered twice to an operation-based type"},
    MutantInfo{Mutant::kB15, "crdt.b15-removal-not-told",
               "A replica removes an element from its own state, and tells nobody.",
               "AsHistorySays", "a removal without its causal context"},
    MutantInfo{Mutant::kOneSibling, "crdt.replaces-one-sibling",
               "A write replaces only one of the concurrent values that it had seen.",
               "AsHistorySays", "https://github.com/voldemort/voldemort/issues/21"},
    MutantInfo{Mutant::kTextByName, "crdt.text-torn-apart",
               "Text typed in front of a word is interleaved with concurrent insertions.",
               "AsHistorySays", "Weidner, Kleppmann: The Art of the Fugue, 2025, figure 7"},
    MutantInfo{Mutant::kTextByArrival, "crdt.text-by-arrival",
               "Concurrent insertions at one place are ordered by arrival.", "AsHistorySays",
               "https://github.com/yjs/yjs/issues/510"},
    MutantInfo{Mutant::kTextByPosition, "crdt.text-erases-by-position",
               "A deletion is applied by position, to whatever is there when it arrives.",
               "AsHistorySays", "an editor that sends positions"},
    MutantInfo{Mutant::kSenderOnly, "crdt.clock-of-sender-only",
               "A vector clock learns from a message how far its sender was, and not whom it had "
               "heard.",
               "ClocksTellOrder", "https://github.com/DistributedClocks/GoVector/issues/60"},
    MutantInfo{Mutant::kOrdersAnywhere, "crdt.orders-anywhere",
               "Every replica takes the orders of a cart, also while it cannot reach the others.",
               "OrderedOnce", "Bailis et al.: Coordination Avoidance in Database Systems, 2014"},
    MutantInfo{Mutant::kConfirmsHeard, "crdt.confirms-before-durable",
               "A replica confirms updates that it forgets in a crash.", "ConfirmedKept",
               "Almeida, Shoker, Baquero, JPDC 2018, algorithm 2: acknowledged state is durable"},
    MutantInfo{Mutant::kB05, "crdt.b05-hashed-in-local-order",
               "Each replica hashes its own entries first, so equal states look different.",
               "Coherent", "riak_dt, commit 925f28c: equality of unordered dictionaries"},
    MutantInfo{Mutant::kB09, "crdt.b09-own-write-wins-ties",
               "Of two writes with the same time stamp, each replica prefers its own.",
               "AsHistorySays", "a last-writer register without a total order of writes"},
    MutantInfo{Mutant::kB11, "crdt.b11-origin-not-awaited",
               "An edit is applied before the characters that it was typed beside have arrived.",
               "Causal", "https://github.com/y-crdt/y-octo/issues/53"},
    MutantInfo{Mutant::kAbsentIsNotZero, "crdt.absent-is-not-zero",
               "Two vector clocks count as concurrent if one has an entry that the other lacks.",
               "ConflictsAreReal", "a comparison that tells an absent entry from zero"},
    MutantInfo{Mutant::kReceiptCountedTwice, "crdt.receipt-counted-twice",
               "A receipt advances the sender's entry of a vector clock as well as the receiver's.",
               "ClocksTellOrder", "a second increment on receive"},
    MutantInfo{Mutant::kComparedBySum, "crdt.clocks-compared-by-sum",
               "Of two concurrent vector clocks, the one with more events counts as the later.",
               "ConflictsAreReal", "https://github.com/DistributedClocks/GoVector/issues/60"},
    MutantInfo{Mutant::kClockRestarts, "crdt.clock-restarts-at-zero",
               "After a restart, a vector clock counts from zero again under the same name.",
               "ClocksTellOrder", "https://github.com/akka/akka/issues/23008"},
    MutantInfo{
        Mutant::kWallClock, "crdt.stamped-by-wall-clock",
        "A write is stamped by the wall clock alone, and loses to the value that it replaces.",
        "AsHistorySays", "Kulkarni et al.: Logical Physical Clocks, 2014"},
    MutantInfo{Mutant::kOwnCartWins, "crdt.merge-prefers-own-cart",
               "Where concurrent carts differ in a quantity, each replica keeps its own.",
               "AsHistorySays", "a conflict resolver that is not commutative"},
    MutantInfo{Mutant::kPrunesLive, "crdt.prunes-live-entries",
               "A vector clock is cut to its three largest entries, though the others are in use.",
               "ClocksTellOrder",
               "DeCandia et al.: Dynamo, SOSP 2007, section 4.4: clock truncation"},
};

}  // namespace

std::span<const MutantInfo> mutants() { return kMutants; }

std::optional<Mutant> find_mutant(std::string_view name) { return find_planted(kMutants, name); }

}  // namespace seedbed::crdt
