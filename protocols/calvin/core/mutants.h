// The bug zoo of Calvin: mistakes that rules.h can be told to make. A mutant exists to be caught,
// by the check that it names.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "sim/core/planted_bug.h"

namespace seedbed::calvin {

enum class Mutant {
  kNone,
  kB01,   // a procedure goes by the clock of its server
  kB02,   // what is only written is not locked
  kB03,   // batches are merged in the order in which they came
  kB04,   // a batch that is late is left out
  kB05,   // keys share locks, and a transaction stands in a queue as who it was first
  kB06,   // of its footprint a server checks its own keys only
  kB07,   // that a transaction must restart, its leader alone takes note of
  kB08,   // a server that is asked again tells what it holds now
  kB09,   // a sequencer that takes over puts in order again what was, and nobody notices
  kB10,   // an epoch without requests has no batch
  kB11,   // a checkpoint has what was written while it was taken
  kB12,   // what only reads passes by the log
  kB13,   // what lives elsewhere than the row is written an epoch later
  kB14,   // a leader that is elected again goes on behind the last epoch that it has opened
  kCh07,  // whoever is asked executes at once, and tells the others
  kCheckpointOmitsReads,
};

using MutantInfo = seedbed::PlantedBug<Mutant>;

// Every mutant except kNone.
std::span<const MutantInfo> mutants();

// The mutant of that name; nothing if there is none.
std::optional<Mutant> find_mutant(std::string_view name);

}  // namespace seedbed::calvin
