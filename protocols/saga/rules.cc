#include "protocols/saga/rules.h"

#include <algorithm>

namespace seedbed::saga {

bool Rules::takes_back(bool done) const {
  // ORC-B01: the service has charged the customer, and its answer was lost.
  return done || (mutant_ != Mutant::kB01 && mutant_ != Mutant::kCh09);
}

bool Rules::reverses_order() const {
  // ORC-B04: goods are back on the shelf while their buyer still pays for them.
  return mutant_ != Mutant::kB04;
}

bool Rules::may_turn(bool past_pivot) const {
  // ORC-B13: the parcel is on its way, and the money goes back.
  return !past_pivot || mutant_ == Mutant::kB13;
}

bool Rules::ends(bool took_back) const {
  // ORC-B10: each recovery finds it, and has nothing to do for it.
  return took_back || mutant_ != Mutant::kB10;
}

size_t Rules::reads(size_t records) const {
  // ORC-B08: the log has more than one page.
  constexpr size_t kPage = 16;
  return mutant_ == Mutant::kB08 ? std::min(records, kPage) : records;
}

const Definition& Rules::definition(const Definition& logged, const Definition& today) const {
  // ORC-B09: by today's definition, step 2 is another one.
  return mutant_ == Mutant::kB09 ? today : logged;
}

bool Rules::resumes() const {
  // Continuations are closures, and closures do not survive a crash.
  return mutant_ != Mutant::kInMemory;
}

bool Rules::keeps_progress() const {
  // ORC-B11: the whole is tried again, and with it what had succeeded.
  return mutant_ != Mutant::kB11;
}

bool Rules::restarts_deadlines() const {
  // The saga holds its reservations for as long as a service is away.
  return mutant_ != Mutant::kDeadlineInMemory;
}

bool Rules::checkpoints_reasons() const {
  // A client that asks again after a restart is not told why its order failed.
  return mutant_ != Mutant::kCheckpointOmitsReason;
}

bool Rules::logs_first() const {
  // ORC-B02: after a crash nobody knows that the service was asked.
  return mutant_ != Mutant::kB02;
}

bool Rules::logs_turn() const {
  // ORC-B12: a replay at another time finds that there is time left, and goes on.
  return mutant_ != Mutant::kB12;
}

std::string Rules::key(const std::string& key, uint64_t attempt, uint64_t token) const {
  // ORC-B03: the service takes it for another request, and charges again.
  if (mutant_ == Mutant::kB03 && attempt > 1) return key + "#" + std::to_string(attempt);
  // ORC-B11: as it does with those of another run.
  if (mutant_ == Mutant::kB11) return key + "@" + std::to_string(token);
  return key;
}

bool Rules::insists() const {
  // ORC-B06: the error is in some log file, and the customer's money is gone.
  return mutant_ != Mutant::kB06;
}

bool Rules::silence_is_failure() const {
  // A time-out is an exception like any other.
  return mutant_ == Mutant::kCh09;
}

bool Rules::tells_late() const {
  // After a crash the saga may end otherwise.
  return mutant_ != Mutant::kToldEarly;
}

bool Rules::writes_off(bool escalated) const {
  // Steps that no operator has seen count as settled, and nobody carries them out.
  return escalated || mutant_ == Mutant::kWritesOffEverything;
}

}  // namespace seedbed::saga
