#include "protocols/services/rules.h"

namespace seedbed::services {

bool Rules::performs_again() const {
  // The answer was lost, or the network made a copy: the customer pays twice.
  return mutant_ == Mutant::kNoInbox;
}

bool Rules::undoes_again() const {
  // Whoever asked has crashed before it wrote down the answer: the customer is paid back twice.
  return mutant_ == Mutant::kUndoesAgain;
}

bool Rules::undoes_nothing() const {
  // An empty compensation: goods come back to the shelf that have never left it.
  return mutant_ == Mutant::kUndoesNothing;
}

bool Rules::keeps_tombstones() const {
  // The request comes behind its own cancellation, and nobody will cancel it again.
  return mutant_ != Mutant::kNoTombstone;
}

bool Rules::listens(uint64_t token, uint64_t seen) const {
  // It was paused, and does not know that another one leads by now.
  return token >= seen || mutant_ == Mutant::kOldTokens;
}

bool Rules::waits_for_disk() const {
  // A crash takes it back, and nobody does it again.
  return mutant_ != Mutant::kEarlyAnswer;
}

bool Rules::publishes_only_durable() const {
  // Others act on a transaction that a crash then erases.
  return mutant_ != Mutant::kPublishesEarly;
}

std::string Rules::key(const std::string& key, uint64_t attempt) const {
  // For whoever is asked that is another request.
  if (mutant_ == Mutant::kFreshKey && attempt > 1) return key + "#" + std::to_string(attempt);
  return key;
}

bool Rules::asks_again() const {
  // What is not answered may not have come.
  return mutant_ != Mutant::kForgetsPosts;
}

uint64_t Rules::reads_to(const Sequence& sequence) const {
  // The event with the smaller number is committed a moment later, and nobody looks there again.
  return mutant_ == Mutant::kPassesOver ? sequence.last() : sequence.settled();
}

}  // namespace seedbed::services
