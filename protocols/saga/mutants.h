// The bug zoo of sagas: mistakes that rules.h, and the rules of services, can be told to make. A
// mutant exists to be caught, by the check that it names.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "sim/core/planted_bug.h"

namespace seedbed::saga {

enum class Mutant {
  kNone,
  kB01,        // what has begun and is not known to be done is not taken back
  kB02,        // a service is asked before the log has it
  kB03,        // each attempt has a key of its own
  kB04,        // steps are taken back in the order in which they were done
  kB05,        // a service takes back again what it has taken back
  kB06,        // a compensation that fails once is given up
  kB07,        // services listen to an orchestrator that was replaced
  kB08,        // a recovery reads the first page of the log
  kB09,        // a recovery goes on by the definition of today
  kB10,        // a saga that has nothing to take back never ends
  kB11,        // a recovery begins the saga again, as a new one
  kB12,        // who was too slow turns back by the clock, not by the log
  kB13,        // turns back behind the pivot
  kCh09,       // who does not answer has failed
  kInMemory,   // what comes next is known to the memory alone
  kToldEarly,  // clients are told what the log does not have yet
  kNoInbox,    // of services (protocols/services/mutants.h)
  kUndoesNothing,
  kNoTombstone,
  kEarlyAnswer,
  kFreshKey,
  kForgetsPosts,
  kDirtyRefusal,           // what is reserved counts as sold
  kDeadlineInMemory,       // a recovered saga has no deadline
  kWritesOffEverything,    // a write-off covers steps that were not escalated
  kChargesBeforeSync,      // the provider is called before the outbox entry is durable
  kCheckpointOmitsReason,  // a checkpoint lacks a field
};

using MutantInfo = seedbed::PlantedBug<Mutant>;

// Every mutant except kNone.
std::span<const MutantInfo> mutants();

// The mutant of that name; nothing if there is none.
std::optional<Mutant> find_mutant(std::string_view name);

}  // namespace seedbed::saga
