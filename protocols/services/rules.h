// The rules on which a service rests that others ask again and again, each a small function with a
// name. Each mutant is written beside the rule that it breaks, in rules.cc.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/services/mutants.h"
#include "protocols/services/sequence.h"

namespace seedbed::services {

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // Whether it does what it has done already.
  bool performs_again() const;
  // Whether it takes back what it has taken back already.
  bool undoes_again() const;
  // Whether it takes back what it has never done.
  bool undoes_nothing() const;
  // Whether it remembers that something was taken back that had not come yet.
  bool keeps_tombstones() const;
  // Whether it listens to somebody with that token, if it has seen this one.
  bool listens(uint64_t token, uint64_t seen) const;
  // Whether an answer waits until the disk has what it says.
  bool waits_for_disk() const;
  // Whether an outbox entry is sent only once it is durable.
  bool publishes_only_durable() const;
  // Under which key somebody outside is asked, from attempt 1.
  std::string key(const std::string& key, uint64_t attempt) const;
  // Whether somebody outside is asked until he answers.
  bool asks_again() const;
  // Up to which number the events of a service are read and told.
  uint64_t reads_to(const Sequence& sequence) const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::services
