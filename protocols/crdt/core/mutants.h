// The bug zoo of replicated data types: mistakes that rules.h can be told to make. A mutant exists
// to be caught, by the check that it names.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "sim/core/planted_bug.h"

namespace seedbed::crdt {

enum class Mutant {
  kNone,
  kB02,                      // a state that has seen less is taken for an older one
  kB03,                      // taking away one field takes away what the same update put elsewhere
  kB04,                      // a counter in a map keeps a sum
  kB06,                      // updates are taken in with gaps between them
  kB07,                      // updates are told before they are on the disk
  kB08,                      // what the log has forgotten is not told any more
  kB10,                      // what was removed from a set cannot be added again
  kB12,                      // of many updates the latest are sent, and no others
  kB14,                      // a request that arrives twice is carried out twice
  kB15,                      // a removal is not told
  kOneSibling,               // VC-B10: a write replaces one of the values that its client had read
  kTextByName,               // of a text (protocols/text/rules.h): the right origin is ignored
  kTextByArrival,            // of a text: ties are broken by arrival
  kTextByPosition,           // of a text: an erase is by position instead of by name
  kSenderOnly,               // VC-B08: a vector clock takes over the entry of the sender alone
  kOrdersAnywhere,           // any replica takes orders
  kConfirmsHeard,            // what is not on the disk yet is confirmed
  kB05,                      // equal states are hashed in different orders
  kB09,                      // of two writes with one time stamp, a replica prefers its own
  kB11,                      // an edit does not wait for the characters that it was typed beside
  kAbsentIsNotZero,          // VC-B01: clocks with different entries count as concurrent
  kReceiptCountedTwice,      // VC-B02: a receipt also advances the entry of the sender
  kComparedBySum,            // VC-B03: the clock with more events counts as the later one
  kClockRestarts,            // VC-B04: a restarted process counts from zero under its old name
  kWallClock,                // VC-B05: a write is stamped by the wall clock alone
  kOwnCartWins,              // VC-B06: the merge of carts is not commutative
  kPrunesLive,               // VC-B07: a vector clock drops entries of live processes
  kCheckpointOmitsSessions,  // a checkpoint lacks the last request of each client
};

using MutantInfo = PlantedBug<Mutant>;

std::span<const MutantInfo> mutants();
std::optional<Mutant> find_mutant(std::string_view name);

}  // namespace seedbed::crdt
