// The safety rules of a service whose callers retry, as one small function each. rules.cc has each
// mutant beside the rule that it breaks.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/parts/services/mutants.h"
#include "protocols/parts/services/sequence.h"

namespace seedbed::services {

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // True if a duplicate request is executed again.
  bool performs_again() const;
  // True if a duplicate compensation is executed again.
  bool undoes_again() const;
  // True if a step that was never executed is compensated.
  bool undoes_nothing() const;
  // True if a compensation that arrives before its step leaves a tombstone.
  bool keeps_tombstones() const;
  // True if a request with the fencing token `token` is accepted; `seen` is the greatest so far.
  bool listens(uint64_t token, uint64_t seen) const;
  // True if an answer is sent only once its result is durable.
  bool waits_for_disk() const;
  // True if an outbox entry is sent only once it is durable.
  bool publishes_only_durable() const;
  // Returns the idempotency key for an attempt at the provider. Attempts count from 1.
  std::string key(const std::string& key, uint64_t attempt) const;
  // True if a request to the provider is retried until it is answered.
  bool asks_again() const;
  // Returns the greatest event number that may be read from the outbox and published.
  uint64_t reads_to(const Sequence& sequence) const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::services
