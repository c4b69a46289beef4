#include "protocols/parts/text/rules.h"

namespace seedbed::text {

bool Rules::right_origins_decide() const {
  // The bug: ordered by id alone, text typed in front of a word is separated from that word by
  // concurrent insertions (figure 7 of the paper).
  return mutant_ != Mutant::kNoRightOrigin;
}

bool Rules::goes_first(const Dot& arriving, const Dot& known) const {
  // The bug: replicas that receive the two runs in different orders diverge permanently.
  if (mutant_ == Mutant::kArrival) return true;
  return arriving < known;
}

bool Rules::waits() const {
  // The bug: a missing origin is treated as the start or the end of the text, so this replica
  // inserts the run at another position than its peers do.
  return mutant_ != Mutant::kNoWaiting;
}

bool Rules::erases_by_name() const {
  // The bug: concurrent insertions shift the position, so the wrong character is deleted.
  return mutant_ != Mutant::kByPosition;
}

}  // namespace seedbed::text
