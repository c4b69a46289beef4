// The rules of sharding beyond those of a move (protocols/parts/mover/core/rules.h), and its
// planted bugs.
#pragma once

#include <span>
#include <string_view>

#include "protocols/parts/mover/core/rules.h"
#include "protocols/parts/ring/ring.h"
#include "sim/core/planted_bug.h"

namespace seedbed::sharding {

enum class Mutant : uint8_t { kNone, kRebuildsRing, kReadsAnyKey, kReadsUnconfirmed };

std::span<const PlantedBug<Mutant>> mutants();
std::span<const PlantedBug<mover::Mutant>> mutants_of_moves();

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // The ring with a new shard. All other tokens stay, so keys move only to that shard.
  ring::Ring with(const ring::Ring& ring, const ring::Member& added) const {
    if (mutant_ != Mutant::kRebuildsRing) return ring.with(added);
    return ring::Ring(ring.members(), ring.virtual_nodes()).with(added);
  }
  // True if a shard answers a read: only for its own keys, because a router may be out of date.
  bool answers_read(bool owns_key) const { return owns_key || mutant_ == Mutant::kReadsAnyKey; }
  // True if a leader confirms that it still leads before it answers a read.
  bool confirms_reads() const { return mutant_ != Mutant::kReadsUnconfirmed; }

 private:
  Mutant mutant_;
};

}  // namespace seedbed::sharding
