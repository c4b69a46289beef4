// The rules that make replicas of a text converge. rules.cc has the planted bug that breaks each.
#pragma once

#include "protocols/parts/clocks/dot.h"

namespace seedbed::text {

using clocks::Dot;

// Planted bugs, modelled on those of real implementations.
enum class Mutant {
  kNone,
  kNoRightOrigin,  // the right origin is ignored
  kArrival,        // ties are broken by arrival
  kNoWaiting,      // a change is applied before its origins have arrived
  kByPosition,     // a deletion is applied by position instead of by character id
};

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // True if, of two runs with the same left origin, the one with the later right origin is first.
  bool right_origins_decide() const;

  // Breaks the tie between two runs with the same origins. True if `arriving` precedes `known`.
  bool goes_first(const Dot& arriving, const Dot& known) const;

  // True if a change is buffered until its origins have arrived.
  bool waits() const;

  // True if a deletion identifies its characters by id, not by position.
  bool erases_by_name() const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::text
