// The bug zoo of sagas without an orchestrator: mistakes that rules.h, and the rules of services,
// can be told to make. A mutant exists to be caught, by the check that it names.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "sim/core/planted_bug.h"

namespace seedbed::choreography {

enum class Mutant {
  kNone,
  kB01,                // what follows from an event is known to the memory alone
  kB02,                // events are not in the transaction that they tell of
  kB03,                // of services (protocols/services/mutants.h): no inbox
  kB04,                // a refusal that comes before what it takes back is ignored
  kB05,                // of services: forgets that something was taken back before it came
  kB06,                // of services: takes back what it has never done
  kB07,                // a reservation that expires is released, whatever has become of the payment
  kB08,                // of services: takes back again, and tells everybody again
  kB09,                // a reservation expires only if nobody crashes meanwhile
  kB10,                // a dead letter is thrown away
  kLooksAway,          // the monitor forgets an order as soon as it is certain
  kPassesOver,         // of services: reads its events past those that are yet to be committed
  kEarlyAnswer,        // of services: takes an event before its disk has it
  kPublishesEarly,     // of services: publishes an event before its disk has it
  kRevivesEverything,  // an operator's command clears events that were never dead letters
  kCheckpointOmitsState,  // the bus's checkpoint does not say which letters are dead
  kDeliversEarly,         // the bus delivers an event before its disk has it
};

using MutantInfo = seedbed::PlantedBug<Mutant>;

// Every mutant except kNone.
std::span<const MutantInfo> mutants();

// The mutant of that name; nothing if there is none.
std::optional<Mutant> find_mutant(std::string_view name);

}  // namespace seedbed::choreography
