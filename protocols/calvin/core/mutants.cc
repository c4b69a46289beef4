#include "protocols/calvin/core/mutants.h"

#include <array>

namespace seedbed::calvin {
namespace {

constexpr std::array kMutants = {
    MutantInfo{
        Mutant::kB01, "calvin.b01-goes-by-the-clock",
        "A procedure goes by the clock of its server: at some times of day it writes nothing.",
        "EqualStates", "Thomson et al., SIGMOD 2012, section 3.2"},
    MutantInfo{Mutant::kB02, "calvin.b02-writes-unlocked",
               "Keys that a transaction writes without reading them are not locked.", "GrantOrder",
               "https://github.com/yaledb/calvin"},
    MutantInfo{Mutant::kB03, "calvin.b03-order-of-arrival",
               "The scheduler merges batches in the order of their arrival, not in a fixed order.",
               "OneOrder", "Thomson et al., SIGMOD 2012, section 3.1"},
    MutantInfo{Mutant::kB04, "calvin.b04-leaves-out-late-batches",
               "After a time-out, an epoch is executed without the batch that is missing.",
               "OneOrder", "Thomson et al., SIGMOD 2012, section 3.1"},
    MutantInfo{Mutant::kB05, "calvin.b05-shared-locks",
               "Keys whose hashes collide share a lock, and a reader of one may write the other.",
               "GrantOrder", "https://github.com/yaledb/calvin"},
    MutantInfo{Mutant::kB06, "calvin.b06-checks-own-keys",
               "A server notices a changed footprint only if the keys concerned are its own.",
               "Footprints", "Thomson et al., SIGMOD 2012, section 3.2.1"},
    MutantInfo{
        Mutant::kB07, "calvin.b07-restarts-alone",
        "Only the leader records that a transaction must restart; the other replicas do not.",
        "EqualStates", "Thomson et al., SIGMOD 2012, section 3.2.1"},
    MutantInfo{
        Mutant::kB08, "calvin.b08-tells-what-is-there-now",
        "Asked again for a remote read, a server returns the current value, not the one it read.",
        "SerialOracle", "Thomson et al., SIGMOD 2012, section 3.2"},
    MutantInfo{Mutant::kB09, "calvin.b09-proposes-again",
               "A new leader puts requests into the log again, and they are executed twice.",
               "SerialOracle", "Thomson et al., SIGMOD 2012, section 3.1"},
    MutantInfo{Mutant::kB10, "calvin.b10-no-empty-batches",
               "A sequencer without requests sends no batch, and all schedulers wait for it.",
               "Progress", "Thomson et al., SIGMOD 2012, section 3.1"},
    MutantInfo{Mutant::kB11, "calvin.b11-mixed-checkpoint",
               "A checkpoint contains writes of later epochs, executed while it was taken.",
               "SerialOracle", "Thomson et al., SIGMOD 2012, section 5"},
    MutantInfo{
        Mutant::kB12, "calvin.b12-reads-pass-by",
        "Read-only transactions bypass the log, and read what the server holds at the moment.",
        "StrictSerializable", "https://jepsen.io/analyses/voltdb-6-3"},
    MutantInfo{Mutant::kB13, "calvin.b13-index-later",
               "What a transaction writes on other partitions takes effect one epoch too late.",
               "SerialOracle", "https://jepsen.io/analyses/faunadb-2.5.4"},
    MutantInfo{Mutant::kB14, "calvin.b14-own-epoch-count",
               "A re-elected leader continues its own old count of epochs, not that of the log.",
               "OneBatch", "Thomson et al., SIGMOD 2012, section 3.1"},
    MutantInfo{Mutant::kCheckpointOmitsReads, "calvin.b15-checkpoint-omits-reads",
               "A checkpoint omits the values that the server has read for other partitions.",
               "Recovered", "Thomson et al., SIGMOD 2012, section 5"},
    MutantInfo{
        Mutant::kCh07, "calvin.ch07-no-log",
        "There is no log: whoever receives a request executes it at once, and tells the others.",
        "Durable", "a sequencer in ten lines"},
};

}  // namespace

std::span<const MutantInfo> mutants() { return kMutants; }

std::optional<Mutant> find_mutant(std::string_view name) { return find_planted(kMutants, name); }

}  // namespace seedbed::calvin
