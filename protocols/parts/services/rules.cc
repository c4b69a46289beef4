#include "protocols/parts/services/rules.h"

namespace seedbed::services {

bool Rules::performs_again() const {
  // After a lost answer or a duplicated message, the customer is charged twice.
  return mutant_ == Mutant::kNoInbox;
}

bool Rules::undoes_again() const {
  // The caller crashes before logging the answer and retries, so the customer is refunded twice.
  return mutant_ == Mutant::kUndoesAgain;
}

bool Rules::undoes_nothing() const {
  // An empty compensation adds goods to the shelf that were never reserved.
  return mutant_ == Mutant::kUndoesNothing;
}

bool Rules::keeps_tombstones() const {
  // The request arrives after its compensation, is executed, and is never compensated.
  return mutant_ != Mutant::kNoTombstone;
}

bool Rules::listens(uint64_t token, uint64_t seen) const {
  // A paused leader resumes, unaware that it was replaced, and its requests are executed.
  return token >= seen || mutant_ == Mutant::kOldTokens;
}

bool Rules::waits_for_disk() const {
  // A crash erases the acknowledged change, and the caller does not retry.
  return mutant_ != Mutant::kEarlyAnswer;
}

bool Rules::publishes_only_durable() const {
  // Other services act on a transaction that a crash then erases.
  return mutant_ != Mutant::kPublishesEarly;
}

std::string Rules::key(const std::string& key, uint64_t attempt) const {
  // The provider treats the retry as a new request, and charges again.
  if (mutant_ == Mutant::kFreshKey && attempt > 1) return key + "#" + std::to_string(attempt);
  return key;
}

bool Rules::asks_again() const {
  // An unanswered request may have been lost, and then stays pending forever.
  return mutant_ != Mutant::kForgetsPosts;
}

uint64_t Rules::reads_to(const Sequence& sequence) const {
  // An event with a smaller number commits after the cursor has passed it, and is never published.
  return mutant_ == Mutant::kPassesOver ? sequence.last() : sequence.settled();
}

}  // namespace seedbed::services
